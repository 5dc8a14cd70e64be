package stack

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
)

// reportApproval leaves a trace of the approval that a run has just started under.
func (r *Reconciler) reportApproval(ctx context.Context, n *run) {
	if n.verdict != verdictApproved {
		return
	}
	sc, digest := n.scope, n.record.ChangesetDigest
	ctrl.LoggerFrom(ctx).Info("plan approved", "stack", sc.key().String(), "digest", digest, "fieldManager", n.approvedVia)
	r.emit(sc.stack, notice.Normal(v1alpha1.EventApproved, "Approve", fmt.Sprintf(
		"plan %s of Stack %s runs as approved; field manager of the annotation: %s (the audit log says who set it)", digest, sc.key(), n.approvedVia)))
}

// approvalManagers names the field managers that own the approval annotation. The object must
// come from the API server, since the cache drops managed fields. Clients choose these names.
func approvalManagers(live metav1.Object) string {
	var managers []string
	for _, entry := range live.GetManagedFields() {
		var fields struct {
			Metadata struct {
				Annotations map[string]any `json:"f:annotations"`
			} `json:"f:metadata"`
		}
		if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
			continue
		}
		if _, ok := fields.Metadata.Annotations["f:"+v1alpha1.AnnotationApprove]; ok {
			managers = append(managers, entry.Manager)
		}
	}
	if len(managers) == 0 {
		return "unknown"
	}
	return listedNames(managers)
}

// reportMalformedApproval warns once of an annotation that is no digest, whether or not a plan waits.
func (r *Reconciler) reportMalformedApproval(sc *scope) {
	isNew := r.cache.events.IsNew(sc.key(), v1alpha1.EventApprovalDigestMismatch, sc.approval)
	if why := malformedApproval(approvalOf(sc.stack)); isNew && why != "" && sc.approval != sc.stack.Status.LastHandledApproval {
		r.emit(sc.stack, notice.Warning(v1alpha1.EventApprovalDigestMismatch, "Approve", why))
	}
}

// malformedApproval says why an annotation is no digest; "" if it is one, or absent. It does not
// repeat the text, which may have been pasted by mistake.
func malformedApproval(annotation string) string {
	const digestLength = len(digestPrefix) + 64
	fault := "is no digest"
	switch {
	case annotation == "" || isDigest(annotation):
		return ""
	case isDigest(strings.ToLower(annotation)):
		fault = "is in upper case"
	case strings.HasPrefix(annotation, digestPrefix) && len(annotation) < digestLength:
		fault = "is too short"
	}
	return fmt.Sprintf("the annotation %s %s and approves nothing: it must be %q and all 64 hex digits, in lower case", v1alpha1.AnnotationApprove, fault, digestPrefix)
}
