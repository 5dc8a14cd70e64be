package schema

import "github.com/atlantide-org/atlantide-operator/engine/model"

// address says when two nodes of a class are one object at AWS; nil if their inputs do not tell.
// By it the engine keeps the delete of one node, or of the old half of a replace, from taking
// what another one has just made.
func address(class string) *model.Address {
	a := &model.Address{Kind: model.AddressExact}
	switch class {
	case "S3Bucket", "S3BucketPolicy":
		a.Fields = []string{"bucket"}
	case "S3Folder": // different folders may share a prefix
		a.Fields = []string{"bucket", "prefix", "source_path"}
	case "SqsQueue":
		a.Fields, a.OptionalSuffix = []string{model.AliasField, model.RegionField, "queue_name", "fifo"}, fifoSuffix
	case "SnsTopic":
		a.Fields = []string{model.AliasField, model.RegionField, "name"}
	case "SnsSubscription":
		a.Fields = []string{"topic_arn", "protocol", "endpoint"}
	case "IamRole":
		a.Fields, a.IgnoreCase = []string{model.AliasField, "role_name"}, true
	case "IamPolicy":
		a.Fields, a.IgnoreCase = []string{"role_arn", "policy_name"}, true
	case "DynamoDbTable":
		a.Fields = []string{model.AliasField, model.RegionField, "table_name"}
	case "CloudWatchLogGroup":
		a.Fields = []string{model.AliasField, model.RegionField, "log_group_name"}
	default:
		return nil
	}
	return a
}
