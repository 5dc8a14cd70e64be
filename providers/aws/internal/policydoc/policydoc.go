// Package policydoc owns the JSON form of IAM and bucket policies (providers.md 3.2).
//
// It must never know an SDK.
package policydoc

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/equality"
)

// Encode returns the document of a list of statements: keys sorted, no spaces, and ASCII only,
// because IAM refuses most other characters.
func Encode(statements any) string {
	var text, ascii strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(map[string]any{"Version": "2012-10-17", "Statement": statements}) //nolint:errchkjson // inputs are JSON values
	for _, unit := range utf16.Encode([]rune(strings.TrimSpace(text.String()))) {
		if unit < unicode.MaxASCII {
			ascii.WriteByte(byte(unit))
		} else {
			fmt.Fprintf(&ascii, `\u%04x`, unit)
		}
	}
	return ascii.String()
}

// Trust returns the policy that lets a service, or a list of services, assume a role.
func Trust(services any) string {
	if list, ok := services.([]any); ok && len(list) == 1 {
		services = list[0]
	}
	return Encode([]any{map[string]any{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": map[string]any{"Service": services}}})
}

// Statements returns the statements of a document, as a list even if it holds a single one.
func Statements(document string) ([]any, error) {
	decoded, err := model.DecodeJSON([]byte(document))
	members, ok := decoded.(map[string]any)
	if err != nil || !ok {
		return nil, errors.New("the policy that AWS returned is not a JSON object")
	}
	switch statements := members["Statement"].(type) {
	case []any:
		return statements, nil
	case nil:
		return []any{}, nil
	default:
		return []any{statements}, nil
	}
}

// Equal reports whether two documents, or two lists of statements, differ only in spelling.
func Equal(a, b any) bool {
	field := &model.Field{Type: model.FieldType{Kind: model.KindAny}, Equality: model.EqualPolicy}
	return reflect.DeepEqual(equality.Normalize(field, a), equality.Normalize(field, b))
}
