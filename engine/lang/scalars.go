package lang

import (
	"math/big"

	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// coerceScalar is model.CoerceScalar for a Starlark value. It returns nil if v cannot be converted.
func coerceScalar(kind model.TypeKind, v starlark.Value) starlark.Value {
	var plain any
	switch given := v.(type) {
	case starlark.String:
		if kind == model.KindString {
			return v
		}
		plain = string(given)
	case starlark.Int:
		if kind == model.KindInt {
			return v
		}
		if small, ok := given.Int64(); ok {
			plain = small
		} else {
			plain = given.BigInt()
		}
	case starlark.Float:
		plain = float64(given)
	case starlark.Bool:
		plain = bool(given)
	}
	switch coerced := model.CoerceScalar(kind, plain).(type) {
	case nil:
		return nil
	case *big.Int:
		return starlark.MakeBigInt(coerced)
	default:
		return fromModel(coerced)
	}
}
