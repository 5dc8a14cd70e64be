package stack

import (
	"time"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/retry"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Defaults of spec fields. The schema's limits are applied again here, because a stored object may be
// older than the schema.
const (
	defaultTimeout     = time.Hour
	defaultParallelism = 10
	maxParallelism     = 64
)

func failureMode(stack *v1alpha1.Stack) v1alpha1.FailureMode {
	if stack.Spec.OnFailure == v1alpha1.FailureHalt {
		return v1alpha1.FailureHalt
	}
	return v1alpha1.FailureRollback
}

// onFailure converts the failure mode to the engine's form.
func onFailure(stack *v1alpha1.Stack) string {
	if failureMode(stack) == v1alpha1.FailureHalt {
		return plan.OnFailureHalt
	}
	return plan.OnFailureRollback
}

func runTimeout(spec *v1alpha1.StackSpec) time.Duration {
	if spec.Timeout == nil {
		return defaultTimeout
	}
	return min(max(spec.Timeout.Duration, 30*time.Second), 24*time.Hour)
}

func parallelism(spec *v1alpha1.StackSpec) int {
	if spec.Parallelism == nil {
		return defaultParallelism
	}
	return int(min(max(*spec.Parallelism, 1), maxParallelism))
}

// secretsAge is how long the secrets that a plan read count as fresh. It is the interval less a margin
// for jitter, so that every periodic reconcile reads them again.
func secretsAge(spec *v1alpha1.StackSpec) time.Duration {
	interval := scheduleOf(spec).Delay(retry.Interval, 0)
	return interval - interval/5
}
