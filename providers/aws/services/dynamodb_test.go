package services_test

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

func tableIs(status string) awstest.Action {
	return awstest.Respond(200, `{"Table":{"TableStatus":"`+status+`"}}`)
}

// D10
func TestTableWaits(t *testing.T) {
	c := newCloud(t)
	settings := values{"ttl_attribute": "expires", "point_in_time_recovery": true}
	n := c.node("DynamoDbTable", settings)
	n.Inputs["hash_key"] = "id"
	c.script("dynamodb.DescribeTable", 1, tableIs("CREATING"))
	c.script("dynamodb.UpdateContinuousBackups", 1, awstest.Fail(400, "ContinuousBackupsUnavailableException", ""))
	c.must(n.create())
	c.wantSent("CreateTable DescribeTable DescribeTable UpdateTimeToLive UpdateContinuousBackups UpdateContinuousBackups")
	c.wantText(c.progress, "waiting for the table")
	n.wantLive(settings)
	c.Reset()

	c.Add(awstest.Rule{On: "dynamodb.DescribeTable", Skip: 1, Times: 1, Do: tableIs("DELETING")})
	c.must(n.delete())
	c.wantSent("DescribeTable ListTagsOfResource DeleteTable DescribeTable DescribeTable")

	// A create that meets its predecessor on the way out.
	c.script("dynamodb.CreateTable", 1, awstest.Fail(400, "ResourceInUseException", ""))
	c.script("dynamodb.DescribeTable", 1, tableIs("DELETING"))
	c.must(n.create())
}

func TestTableSettings(t *testing.T) {
	c := newCloud(t)
	n := c.created("DynamoDbTable", values{"hash_key": "id", "range_key": "at", "range_key_type": "N", "ttl_attribute": "old"})
	c.script("dynamodb.DescribeTable", 1, replacing("PAY_PER_REQUEST", "PROVISIONED"))
	c.must(n.update(values{"ttl_attribute": "new"}))
	c.wantText(c.Requests("*.UpdateTimeToLive")[0].Body, `"AttributeName":"old","Enabled":false`)
	c.wantSent("DescribeTable ListTagsOfResource UpdateTable DescribeTable DescribeTimeToLive UpdateTimeToLive UpdateTimeToLive UpdateContinuousBackups")

	tooOften := awstest.Fail(400, "ValidationException", "Time to live has been modified multiple times within a fixed interval")
	c.script("*.UpdateTimeToLive", 1, tooOften)
	c.wantFault(n.update(values{"ttl_attribute": nil}), model.FaultQuota, "per hour")
	c.Add(awstest.Rule{On: "*.UpdateTimeToLive", Skip: 1, Do: tooOften})
	c.script("*.UpdateTimeToLive", 1, awstest.DropResponse())
	c.must(n.update(nil))

	c.script("*.ListTagsOfResource", 1, awstest.Respond(200, `{"Tags":[{"Key":"k","Value":"v"}],"NextToken":"atlantide:node"}`))
	n.wantLive(values{"ttl_attribute": nil, "tags": values{"k": "v"}, model.ObservedOwner: "i/team/p"})

	n.interrupted().Inputs["range_key"] = nil
	c.wantFault(n.create(), model.FaultConflict, `hash key "id" (S) and range key "at" (N)`) // D5
}
