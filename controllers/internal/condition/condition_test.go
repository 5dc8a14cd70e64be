package condition

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestApply(t *testing.T) {
	stalled := Report{Ready: metav1.ConditionFalse, Reason: "Broken", Message: "fix it", Others: True("Stalled")}
	ready := Report{Ready: metav1.ConditionTrue, Reason: "Applied", Message: "done"}
	locked := Report{Reason: "Progressing", Message: "waits", Others: []Condition{Because("Locked", "LeaseHeld", "by a")}}
	published := Report{Others: []Condition{{Type: "Published", Status: metav1.ConditionFalse, Reason: "Forbidden", Message: "no role"}}}
	for _, c := range []struct {
		reason  string
		reports []Report
		want    []string
	}{
		{"a condition without a reason repeats the report's", []Report{stalled}, []string{"Ready=False Broken: fix it", "Stalled=True Broken: fix it"}},
		{"an abnormal condition goes when it is not named", []Report{stalled, ready}, []string{"Ready=True Applied: done"}},
		{"Ready starts as Unknown", []Report{locked}, []string{"Ready=Unknown Progressing: waits", "Locked=True LeaseHeld: by a"}},
		{"Ready stays without a new status", []Report{ready, locked}, []string{"Ready=True Applied: done", "Locked=True LeaseHeld: by a"}},
		{"other types outlive a report", []Report{published, ready}, []string{"Ready=True Applied: done", "Published=False Forbidden: no role"}},
	} {
		var conditions []metav1.Condition
		for _, r := range c.reports {
			r.Apply(&conditions, []string{"Stalled", "Locked"}, 1, time.Unix(1, 0))
		}
		var got []string
		for _, c := range conditions {
			got = append(got, fmt.Sprintf("%s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", c.reason, diff)
		}
	}
}
