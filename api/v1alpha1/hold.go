package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// StackHold keeps a Stack at an earlier artifact, as the annotation atlantide.io/hold asked.
type StackHold struct {
	// Digest is that of the artifact that the Stack is held at.
	Digest string `json:"digest"`
	// Left is the digest of the artifact that the Stack left. The hold ends when its source yields another.
	Left string `json:"left"`
	// Reason is the one that the request gave.
	Reason string `json:"reason"`
	// Until is when the hold ends. Absent means that it does not expire.
	// +optional
	Until *metav1.Time `json:"until,omitempty"`
}
