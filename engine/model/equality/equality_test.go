package equality_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/equality"
)

var cases = []struct {
	reason string
	kind   model.Equality
	a, b   string // JSON
	equal  bool
}{
	{"order counts by default", model.EqualExact, `[1,2]`, `[2,1]`, false},
	{"order and duplicates", model.EqualSet, `[1,2,1]`, `[2,1]`, true},
	{"a set of one", model.EqualSet, `"a"`, `["a"]`, true},
	{"no set", model.EqualSet, `null`, `[]`, true},
	{"an element more", model.EqualSet, `["a"]`, `["a","A"]`, false},
	{"no map", model.EqualMap, `null`, `{}`, true},
	{"a key more", model.EqualMap, `{"a":""}`, `{}`, false},
	{"case and the final dot", model.EqualDNSName, `"A.test."`, `"a.test"`, true},
	{"names in another order", model.EqualDNSName, `["b.test","A.test"]`, `["a.test.","b.test"]`, true},
	{"another name", model.EqualDNSName, `"a.test"`, `"*.a.test"`, false},
	{"spaces, key order and numbers", model.EqualJSON, `"{\"b\": 1.0, \"a\": 2}"`, `"{\"a\":2,\"b\":1}"`, true},
	{"the order of an array", model.EqualJSON, `"[1,2]"`, `"[2,1]"`, false},
	{"a text that is not JSON", model.EqualJSON, `"a"`, `"\"a\""`, false},

	{"actions by case and order", model.EqualPolicy, `[{"Action":["s3:B","s3:A"]}]`, `[{"Action":["s3:a","S3:b"]}]`, true},
	{"statements by order, an empty Sid", model.EqualPolicy, `[{"Resource":"a"},{"Sid":"b"}]`, `[{"Sid":"b"},{"Sid":"","Resource":["a"]}]`, true},
	{"a document as text", model.EqualPolicy, `"{\"Statement\": {\"Action\": \"a\"}}"`, `"{\"Statement\":[{\"Action\":[\"a\"]}]}"`, true},
	{"an account and its root", model.EqualPolicy, `[{"Principal":{"AWS":"12"}}]`, `[{"Principal":{"AWS":["arn:aws:iam::12:root"]}}]`, true},
	{"an account and its role", model.EqualPolicy, `[{"Principal":{"AWS":"12"}}]`, `[{"Principal":{"AWS":"arn:aws:iam::12:role/r"}}]`, false},
	{"a quoted condition", model.EqualPolicy, `[{"Condition":{"Bool":{"k":false}}}]`, `[{"Condition":{"Bool":{"k":["false"]}}}]`, true},
	{"another condition", model.EqualPolicy, `[{"Condition":{"Bool":{"k":false}}}]`, `[{"Condition":{"Bool":{"k":"true"}}}]`, false},
	{"the case of a resource", model.EqualPolicy, `[{"Resource":"a"}]`, `[{"Resource":"A"}]`, false},
	{"a negated action", model.EqualPolicy, `[{"Action":"a"}]`, `[{"NotAction":"a"}]`, false},
	{"another effect", model.EqualPolicy, `[{"Effect":"Allow"}]`, `[{"Effect":"Deny"}]`, false},
	{"another version", model.EqualPolicy, `{"Version":"1","Statement":[]}`, `{"Version":"2","Statement":[]}`, false},

	{"peers grouped otherwise", model.EqualRules, `[{"cidr_blocks":["a","b"],"source_security_group_id":"g"}]`,
		`[{"source_security_group_id":"g"},{"cidr_blocks":["b"]},{"cidr_blocks":["a"],"source_security_group_id":null}]`, true},
	{"a protocol by number and case", model.EqualRules, `[{"protocol":"6"}]`, `[{"protocol":"TCP"}]`, true},
	{"ports of all protocols", model.EqualRules, `[{"protocol":"-1","from_port":0}]`, `[{"protocol":"-1","from_port":null}]`, true},
	{"host bits", model.EqualRules, `[{"ipv6_cidr_blocks":["FD00:0::1/8"]}]`, `[{"ipv6_cidr_blocks":["fd00::/8"]}]`, true},
	{"a wider network", model.EqualRules, `[{"cidr_blocks":["10.0.0.0/16"]}]`, `[{"cidr_blocks":["10.0.0.0/8"]}]`, false},
	{"peers that swapped ports", model.EqualRules, `[{"to_port":1,"cidr_blocks":["a"]},{"to_port":2,"cidr_blocks":["b"]}]`,
		`[{"to_port":2,"cidr_blocks":["a"]},{"to_port":1,"cidr_blocks":["b"]}]`, false},
	{"another description", model.EqualRules, `[{"description":"a"}]`, `[{"description":"b"}]`, false},
}

func untyped(kind model.Equality) *model.Field {
	return &model.Field{Type: model.FieldType{Kind: model.KindAny}, Equality: kind}
}

func normalized(t *testing.T, f *model.Field, text string) any {
	t.Helper()
	v, err := model.DecodeJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return equality.Normalize(f, v)
}

func TestNormalize(t *testing.T) {
	for _, c := range cases {
		if a, b := normalized(t, untyped(c.kind), c.a), normalized(t, untyped(c.kind), c.b); cmp.Equal(a, b) != c.equal {
			t.Errorf("%s: %v and %v, want equal: %t", c.reason, a, b, c.equal)
		}
	}
}

func TestStructuredValuesKeepTheirEqualitiesAndDefaults(t *testing.T) {
	target := &model.NestedType{Fields: []model.Field{{Name: "host", Equality: model.EqualDNSName}, {Name: "path", Default: "/"}}}
	f := &model.Field{Equality: model.EqualSet, Type: model.FieldType{Kind: model.KindList, Elem: &model.FieldType{Kind: model.KindNested, Nested: target}}}
	if diff := cmp.Diff(normalized(t, f, `[{"host":"B."},{"host":"a"}]`), normalized(t, f, `[{"host":"a","path":"/"},{"host":"b"}]`)); diff != "" {
		t.Error(diff)
	}
}

// Whatever a provider reports has one normal form, and is left as it was for the report.
func FuzzNormalize(f *testing.F) {
	for _, c := range cases {
		f.Add(string(c.kind), c.a)
	}
	f.Fuzz(func(t *testing.T, kind, text string) {
		v, err := model.DecodeJSON([]byte(text))
		if err != nil {
			return
		}
		field, before := untyped(model.Equality(kind)), model.Repr(v)
		first, second := model.Repr(equality.Normalize(field, v)), model.Repr(equality.Normalize(field, v))
		if first != second || model.Repr(v) != before {
			t.Errorf("%s gives %s, then %s, and is now %v", before, first, second, v)
		}
	})
}
