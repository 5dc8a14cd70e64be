package model

import (
	"math"
	"math/big"
	"strconv"
	"strings"
)

// CoerceScalar converts a value leniently to a scalar kind (providers.md 1.14); nil when it
// cannot. A number is never read as a text. An integer beyond 64 bits is a *big.Int, in the
// argument as in the result.
func CoerceScalar(kind TypeKind, v any) any {
	switch kind {
	case KindString:
		if _, ok := v.(string); ok {
			return v
		}
	case KindInt:
		return coerceInt(v)
	case KindFloat:
		return coerceFloat(v)
	case KindBool:
		return coerceBool(v)
	}
	return nil
}

func coerceInt(v any) any {
	switch v := v.(type) {
	case int64, *big.Int:
		return v
	case bool:
		return boolInt(v)
	case float64:
		if math.Trunc(v) != v || math.IsInf(v, 0) {
			return nil
		}
		i, _ := big.NewFloat(v).Int(nil)
		return narrow(i)
	case string:
		digits, ok := numeric(v)
		if !ok {
			return nil
		}
		if whole, fraction, ok := strings.Cut(digits, "."); ok && fraction != "" && strings.Trim(fraction, "0") == "" {
			digits = whole
		}
		if i, ok := new(big.Int).SetString(digits, 10); ok {
			return narrow(i)
		}
	}
	return nil
}

// narrow returns an integer as an int64 where it fits.
func narrow(i *big.Int) any {
	if i.IsInt64() {
		return i.Int64()
	}
	return i
}

func coerceFloat(v any) any {
	switch v := v.(type) {
	case float64:
		return v
	case bool:
		return coerceFloat(boolInt(v))
	case int64:
		return float64(v)
	case *big.Int:
		f, _ := v.Float64()
		if !math.IsInf(f, 0) {
			return f
		}
	case string:
		digits, ok := numeric(v)
		if !ok || strings.ContainsAny(digits, "xXpP") {
			return nil
		}
		f, err := strconv.ParseFloat(digits, 64)
		if err == nil || math.IsInf(f, 0) {
			return f
		}
	}
	return nil
}

// maxNumber is the longest text that is read as a number.
const maxNumber = 400

// numeric trims a text and takes out single underscores between digits.
func numeric(s string) (string, bool) {
	s = strings.TrimSpace(s)
	if s == "" || len(s) > maxNumber {
		return "", false
	}
	for i := range len(s) {
		if s[i] == '_' && (i == 0 || i == len(s)-1 || !digit(s[i-1]) || !digit(s[i+1])) {
			return "", false
		}
	}
	return strings.ReplaceAll(s, "_", ""), true
}

func digit(c byte) bool { return '0' <= c && c <= '9' }

func coerceBool(v any) any {
	switch v := v.(type) {
	case bool:
		return v
	case int64:
		if v == 0 || v == 1 {
			return v == 1
		}
	case float64:
		if v == 0 || v == 1 {
			return v == 1
		}
	case string:
		switch strings.ToLower(v) {
		case "true", "yes", "on", "t", "y", "1":
			return true
		case "false", "no", "off", "f", "n", "0":
			return false
		}
	}
	return nil
}

func boolInt(b bool) int64 {
	if b {
		return 1
	}
	return 0
}
