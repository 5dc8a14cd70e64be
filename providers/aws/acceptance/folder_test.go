package acceptance

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

func newFolder(t *testing.T) object {
	t.Helper()
	o := newObject(t, resources[slices.IndexFunc(resources, func(r resource) bool { return r.name == "S3Folder" })])
	o.apply(o.config(o.first))
	return o
}

func TestS3FolderListsNothingWithoutAnInterruption(t *testing.T) {
	o := newFolder(t)
	o.apply(o.config(o.second))
	o.destroy()
	if len(o.cloud.Requests("s3.List*")) > 0 {
		t.Errorf("the bucket was listed: %v", o.cloud.Operations())
	}
}

func TestS3FolderRecoveryLeavesForeignObjects(t *testing.T) {
	for why, rules := range map[string][]awstest.Rule{
		"one without the mark":    nil,
		"one that cannot be read": {{On: "s3.HeadObject", Do: awstest.Fail(http.StatusForbidden, "AccessDenied", "")}},
	} {
		t.Run(why, func(t *testing.T) {
			o := newFolder(t)
			o.byHand(call{Name: "s3.PutObject", Path: "$name/www/foreign.txt", Body: "text"})
			o.applyAndKill(o.config(o.second), 2)
			o.cloud.Add(rules...)
			o.destroy()
			o.byHand(call{Name: "s3.GetObject", Path: "$name/www/foreign.txt"})
		})
	}
}

// The new objects lie under the old prefix and have the same mark.
func TestS3FolderRecoveryLeavesTheNewHalfOfAReplace(t *testing.T) {
	o := newFolder(t)
	o.applyAndKill(o.config(o.second), 2)
	o.args = `bucket="$name", prefix="www/v2/", lifecycle=Lifecycle(create_before_destroy=True)`
	o.apply(o.config(o.first))
	if live := o.read(o.find); strings.Count(live, "<Key>") != 2 || strings.Count(live, "<Key>www/v2/") != 2 {
		t.Errorf("want the two new objects alone, got %s", live)
	}
}

// Both halves would have www/index.html, and the delete of either would take it from the other.
func TestS3FolderRefusesACreateFirstReplaceOntoItsOwnKeys(t *testing.T) {
	o := newFolder(t)
	before := o.config(o.first)
	o.args = `bucket="$name", source_path="site"`
	_, err := o.tryApply(o.config(version{args: "lifecycle=Lifecycle(create_before_destroy=True)"}), plan.OnFailureRollback)
	if err == nil || !strings.Contains(err.Error(), "without create_before_destroy") {
		t.Errorf("want a refusal, got %v", err)
	}
	if live := o.liveSettings(); !strings.Contains(live, "first page") {
		t.Errorf("the old page is gone: %s", live)
	}
	o.apply(before) // deletes the new half
	o.expectSettled(before)

	destroyFirst := o.config(version{})
	o.apply(destroyFirst)
	o.expectSettled(destroyFirst)
}
