package acceptance

import (
	"net/http"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

// expectRefusal checks that a create fails because the object is somebody else's.
func (o object) expectRefusal(onFailure string) {
	o.Helper()
	_, err := o.tryApply(o.config(o.first), onFailure)
	if fault := model.FaultOf(err); fault == nil || fault.Kind != model.FaultAlreadyExists || !strings.Contains(err.Error(), "import") {
		o.Errorf("want a fault of kind AlreadyExists that names import, got %v", err)
	}
}

// Defects D4 and D6 of providers.md.
func TestAForeignObjectIsRefusedAndLeftAlone(t *testing.T) {
	forEachResource(t, all, func(t *testing.T, r resource) {
		for why, occupy := range map[string]func(object){
			"made by hand":          func(o object) { o.byHand(r.create...) },
			"made by another stack": func(o object) { o.ofAnotherStack().apply(o.config(r.first)) },
		} {
			t.Run(why, func(t *testing.T) {
				o := newObject(t, r)
				occupy(o)
				o.expectUntouched(func() {
					o.expectRefusal(plan.OnFailureHalt)
					o.expectRefusal(plan.OnFailureRollback)
					o.expectRefusal(plan.OnFailureHalt)
					o.destroy()
				})
			})
		}
	})
}

// A create that fails before it has seen the foreign object leaves a write-ahead row, which proves nothing.
func TestAWriteAheadRowDoesNotClaimAForeignObject(t *testing.T) {
	forEachResource(t, all, func(t *testing.T, r resource) {
		o := newObject(t, r)
		o.byHand(r.create...)
		service, _, _ := strings.Cut(r.find.Name, ".")
		o.cloud.Add(awstest.Rule{On: service + ".*", Do: awstest.Fail(http.StatusForbidden, "AccessDenied", "denied")})
		if _, err := o.tryApply(o.config(r.first), plan.OnFailureHalt); err == nil {
			t.Fatal("the create succeeded without access")
		}
		o.cloud.Reset()
		left := o.state()
		o.expectUntouched(func() {
			o.expectRefusal(plan.OnFailureHalt)
			o.restart(left)
			o.destroy()
		})
	})
}

func TestImportOfAnOrphan(t *testing.T) {
	forEachResource(t, all, func(t *testing.T, r resource) {
		former := newObject(t, r)
		former.apply(former.config(r.first))
		o := former.ofAnotherStack()
		o.expectUntouched(func() { o.importAll(o.config(r.first), false) })
		o.expectSettled(o.config(r.first))
		if mutable(r) {
			o.apply(o.config(r.second))
			o.expect(r.second) // with the tags of the new owner
		}
		o.destroy()
		o.expectGone()
	})
}

func TestAnImportedObjectCanBeDestroyedAtOnce(t *testing.T) {
	forEachResource(t, all, func(t *testing.T, r resource) {
		o := newObject(t, r)
		o.ofAnotherStack().apply(o.config(r.first))
		o.importAll(o.config(r.first), false)
		o.destroy()
		o.expectGone()
	})
}

func TestImportOfAHandMadeObject(t *testing.T) {
	forEachResource(t, all, func(t *testing.T, r resource) {
		o := newObject(t, r)
		o.byHand(r.create...)
		o.expectUntouched(func() { o.importAll(o.config(r.first), true) })
		o.apply(o.config(r.first))
		o.expect(r.first)
	})
}
