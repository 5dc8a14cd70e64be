package services_test

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

func TestLogGroupSearch(t *testing.T) {
	c := newCloud(t)
	n := c.node("CloudWatchLogGroup", values{"log_group_name": "/app"})
	c.script("logs.DescribeLogGroups", 1, awstest.Respond(200, "{}"))
	c.must(n.create())
	c.wantSent("CreateLogGroup PutRetentionPolicy DescribeLogGroups DescribeLogGroups")

	c.script("logs.DescribeLogGroups", 1, awstest.Respond(200, `{"logGroups":[{"logGroupName":"/app2","retentionInDays":1}],"nextToken":"2"}`))
	c.script("logs.DescribeLogGroups", 2, awstest.Respond(200, `{"logGroups":[{"logGroupName":"/app"}]}`))
	n.wantLive(values{"retention_days": nil, "arn": "arn:aws:logs:" + region + ":" + c.Account + ":log-group:/app:*"})
}
