package schema

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestAddress(t *testing.T) {
	addresses := map[string]*model.Address{}
	for _, declared := range New().Types {
		addresses[declared.Class] = declared.Address
	}
	for _, c := range []struct {
		reason, class, field string
		other                any // the value of the field in the second node; all others are "x"
		same                 bool
	}{
		{"bucket names are global", "S3Bucket", "region", "y", true},
		{"a bucket has one policy", "S3BucketPolicy", "provider_alias", "y", true},
		{"two folders may share a prefix", "S3Folder", "source_path", "y", false},
		{"the suffix may be left out", "SqsQueue", "queue_name", "x.fifo", true},
		{"a FIFO queue is another queue", "SqsQueue", "fifo", true, false},
		{"topic names are case-sensitive", "SnsTopic", "name", "X", false},
		{"the ARN of the topic has its region", "SnsSubscription", "region", "y", true},
		{"role names ignore case", "IamRole", "role_name", "X", true},
		{"each role has its own policies", "IamPolicy", "role_arn", "y", false},
		{"each region has its own tables", "DynamoDbTable", "region", "y", false},
		{"each account has its own log groups", "CloudWatchLogGroup", "provider_alias", "y", false},
	} {
		a, inputs := addresses[c.class], map[string]any{}
		for _, field := range a.Fields {
			inputs[field] = "x"
		}
		first, known := a.Of(inputs)
		inputs[c.field] = c.other
		if second, _ := a.Of(inputs); !known || (first == second) != c.same {
			t.Errorf("%s: addresses %s and %s", c.reason, first, second)
		}
	}
}
