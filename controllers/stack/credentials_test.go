package stack

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/onsi/gomega"
	"go.uber.org/zap/zapcore"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/secrets"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

const queueConfig = `from atlantide.core import Stack
from atlantide.providers.aws import SqsQueue

with Stack("demo", region="eu-north-1", tags={"b": "stack", "c": "stack"}):
    SqsQueue("jobs", queue_name="jobs", tags={"c": "queue"})
`

var deployerToken = v1alpha1.Credentials{ServiceAccountName: "deployer", RoleARN: "arn:aws:iam::" + devAccount + ":role/deployer"}

func withCredentials(c v1alpha1.Credentials) func(*v1alpha1.Stack) {
	return func(s *v1alpha1.Stack) {
		s.Spec.Credentials = []v1alpha1.ProviderCredentials{{Provider: v1alpha1.ProviderAWS, Credentials: c}}
	}
}

func withKeys(secret string) func(*v1alpha1.Stack) {
	return withCredentials(v1alpha1.Credentials{SecretRef: &v1alpha1.LocalSecretRef{Name: secret}})
}

func withAWS(p v1alpha1.ProviderSettings) func(*v1alpha1.Stack) {
	p.Provider = v1alpha1.ProviderAWS
	return func(s *v1alpha1.Stack) { s.Spec.Providers = []v1alpha1.ProviderSettings{p} }
}

// grantKeys makes the Secret "keys" for an account and lets Stacks read it.
func (l *land) grantKeys(account string) {
	l.secret("keys", accessKeys(account))
	l.allow(secrets.DefaultAccount, "keys")
}

// allowToken lets the default service account request tokens for "deployer".
func (l *land) allowToken() {
	l.Helper()
	named := metav1.ObjectMeta{Namespace: l.namespace, Name: "token"}
	l.Expect(l.client.Create(l.Context(), &rbacv1.Role{ObjectMeta: named, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"serviceaccounts/token"}, Verbs: []string{"create"}, ResourceNames: []string{"deployer"}},
	}})).To(gomega.Succeed())
	l.Expect(l.client.Create(l.Context(), &rbacv1.RoleBinding{
		ObjectMeta: named, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: named.Name},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: l.namespace, Name: secrets.DefaultAccount}},
	})).To(gomega.Succeed())
}

// notReady waits until a Stack is not ready for a reason, with a message that matches a pattern.
func (l *land) notReady(s *v1alpha1.Stack, reason, pattern string) *v1alpha1.Stack {
	l.Helper()
	l.eventually(func(g gomega.Gomega) {
		s = l.settled(s, metav1.ConditionFalse, reason)
		g.Expect(message(s)).To(gomega.MatchRegexp(pattern))
	})
	return s
}

// One approval outlasts every failure of credentials, and each heals without a request (operator.md 4, row 40).
func TestCredentialsHeal(t *testing.T) {
	t.Parallel()
	l, cloud := newLand(t), &fakeAWS{}
	o := l.operate(cloud.install)
	s := l.create(l.stackOf("app", queueConfig, require(v1alpha1.ApprovalAlways),
		withAWS(v1alpha1.ProviderSettings{AccountSettings: v1alpha1.AccountSettings{AllowedAccountIDs: []string{devAccount}}})))
	s = l.notReady(s, v1alpha1.ReasonApprovalRequired, "")
	const missing = v1alpha1.ReasonCredentialsMissing
	for _, step := range []struct {
		change                     func()
		condition, reason, message string
	}{
		{func() { l.edit(s, annotate(v1alpha1.AnnotationApprove, s.Status.Plan.Digest)) }, "Reconciling", missing, `spec.credentials\[aws\] names no identity`},
		{func() { l.serviceAccount(secrets.DefaultAccount); l.edit(s, withKeys("keys")) }, "Reconciling", missing, `secretRef: .* may not get Secret 'keys'`},
		{func() { l.allow(secrets.DefaultAccount, "keys") }, "Reconciling", missing, `Secret 'keys' does not exist`},
		{func() { l.secret("keys", accessKeys("expired")) }, "Reconciling", v1alpha1.ReasonCredentialsExpired, `request id req-open.*renew .* spec.credentials`},
		{func() { l.secret("keys", accessKeys(prodAccount)) }, "Stalled", v1alpha1.ReasonWrongAccount, `allowedAccountIds.*every spec.interval`},
	} {
		step.change()
		now := l.notReady(s, step.reason, step.message)
		l.Expect(brief(now.Status)).To(gomega.ConsistOf("Ready=False/"+step.reason, step.condition+"=True/"+step.reason))
		l.Expect(cloud.allQueues()).To(gomega.BeEmpty())
	}
	l.secret("keys", accessKeys(devAccount))
	l.applied(s)
	l.Expect(cloud.allQueues()).To(gomega.HaveKey(devAccount + "/jobs"))

	opens := cloud.opens.Load()
	o.reconcile(s)
	l.applied(l.edit(s, withKeys("absent")))
	l.Expect(cloud.opens.Load()).To(gomega.Equal(opens), "a steady Stack needs no credentials")
}

func TestCredentialsFromToken(t *testing.T) {
	t.Parallel()
	l, cloud := newLand(t), &fakeAWS{}
	l.operate(cloud.install)
	s := l.create(l.stackOf("app", queueConfig, withCredentials(deployerToken)))
	l.notReady(s, v1alpha1.ReasonCredentialsMissing, `'default' .* may not request a token for 'deployer'.*serviceaccounts/token`)
	l.allowToken()
	l.notReady(s, v1alpha1.ReasonCredentialsMissing, `'deployer' does not exist`)
	l.serviceAccount("deployer")
	l.applied(s)
	userFor := func(audiences ...string) string {
		review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: cloud.allTokens()[0], Audiences: audiences}}
		l.Expect(l.client.Create(t.Context(), review)).To(gomega.Succeed())
		return review.Status.User.Username
	}
	l.Expect(userFor("sts.amazonaws.com")).To(gomega.Equal("system:serviceaccount:" + l.namespace + ":deployer"))
	l.Expect(userFor()).To(gomega.BeEmpty(), "the API server must not accept the token")
}

// An approved plan cannot be pointed at another account, also not while status shows no plan.
func TestCredentialsEditVoidsApproval(t *testing.T) {
	t.Parallel()
	l, cloud := newLand(t), &fakeAWS{}
	l.grantKeys(prodAccount)
	l.operate(cloud.install)
	s := l.notReady(l.create(l.stackOf("app", queueConfig, require(v1alpha1.ApprovalAlways), withKeys("dev"), destroyed)), v1alpha1.ReasonApprovalRequired, "")
	approve := annotate(v1alpha1.AnnotationApprove, s.Status.Plan.Digest)
	l.notReady(l.edit(s, approve), v1alpha1.ReasonCredentialsMissing, "")
	l.notReady(l.edit(s, setConfig("(")), v1alpha1.ReasonCompileFailed, "")
	l.edit(s, withKeys("keys"))
	l.notReady(l.edit(s, setConfig(queueConfig)), v1alpha1.ReasonApprovalRequired, "used or void")
	l.eventually(func(g gomega.Gomega) { g.Expect(l.events(s, v1alpha1.EventApprovalVoid)).NotTo(gomega.BeEmpty()) })
	l.Expect(cloud.allQueues()).To(gomega.BeEmpty())

	l.edit(s, annotate(v1alpha1.AnnotationApprove, ""))
	l.eventually(func(g gomega.Gomega) { g.Expect(l.read(s).Status.LastHandledApproval).To(gomega.BeEmpty()) })
	l.applied(l.edit(s, approve))

	// The same holds for a destroy.
	l.remove(l.edit(s, withKeys("dev")))
	s = l.notReady(s, v1alpha1.ReasonApprovalRequired, "")
	l.notReady(l.edit(s, annotate(v1alpha1.AnnotationApprove, s.Status.Plan.Digest)), v1alpha1.ReasonCredentialsMissing, "")
	l.notReady(l.edit(s, withKeys("keys")), v1alpha1.ReasonApprovalRequired, "used or void")
	l.Expect(cloud.allQueues()).To(gomega.HaveLen(1))
}

// operator.md 4, rows 18 and 21.
func TestCredentialsDeletedFirst(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		reason string
		wayOut func(*land, *v1alpha1.Stack)
		left   int
	}{
		{"the destroy resumes when they are back", func(l *land, _ *v1alpha1.Stack) { l.secret("keys", accessKeys(devAccount)) }, 0},
		{"the annotation orphans", func(l *land, s *v1alpha1.Stack) {
			l.eventually(func(g gomega.Gomega) {
				now := l.read(s)
				annotate(v1alpha1.AnnotationOrphan, string(s.UID))(now)
				g.Expect(l.client.Update(l.Context(), now)).To(gomega.Succeed())
			})
		}, 1},
	} {
		t.Run(c.reason, func(t *testing.T) {
			t.Parallel()
			l, cloud := newLand(t), &fakeAWS{}
			l.grantKeys(devAccount)
			l.operate(cloud.install)
			s := l.applied(l.create(l.stackOf("app", queueConfig, withKeys("keys"), destroyed, annotate(v1alpha1.AnnotationOrphan, "copied-from-another"))))
			l.toldOnce(s, "OrphanRefused")
			l.Expect(l.client.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: "keys"}})).To(gomega.Succeed())
			l.remove(s)
			l.notReady(s, v1alpha1.ReasonCredentialsMissing, "atlantide.io/orphan="+string(s.UID))
			c.wayOut(l, s)
			l.gone(s)
			l.Expect(cloud.allQueues()).To(gomega.HaveLen(c.left))
		})
	}
}

// A forbidden endpoint is never opened, and a Stack that made nothing goes without credentials (operator.md 4, row 20).
func TestCredentialsNeverGiven(t *testing.T) {
	t.Parallel()
	l, cloud := newLand(t), &fakeAWS{}
	l.operate(cloud.install, func(set *settings) {
		set.config = func(c *Config) { c.AWS.Endpoints = []string{"https://proxy"} }
	})
	endpoint := func(url string) func(*v1alpha1.Stack) {
		return withAWS(v1alpha1.ProviderSettings{AccountSettings: v1alpha1.AccountSettings{Endpoint: url}})
	}
	s := l.notReady(l.create(l.stackOf("app", queueConfig, destroyed, endpoint("http://169.254.169.254"))), v1alpha1.ReasonInputInvalid, "--aws-allowed-endpoints")
	l.Expect(s.Status.Plan).To(gomega.BeNil())
	l.notReady(l.edit(s, endpoint("https://proxy")), v1alpha1.ReasonCredentialsMissing, "")
	l.remove(s)
	l.gone(s)
	l.Expect(cloud.opens.Load()).To(gomega.BeZero())
}

func TestCredentialsAreRetriedWithinTheInterval(t *testing.T) {
	r := &Reconciler{Now: time.Now, Jitter: func(d time.Duration) time.Duration { return d }}
	s := stackAt(1)
	s.Spec.Interval, s.Status.Failure = &metav1.Duration{Duration: time.Minute}, &v1alpha1.Failure{Count: 20}
	for kind := range credentialFailures {
		if delay := r.delayAfter(&scope{stack: s}, errorOutcome(&model.Fault{Kind: kind}, stageRun)); delay != time.Minute {
			t.Errorf("%s is retried after %s", kind, delay)
		}
	}
}

func TestDefaultTags(t *testing.T) {
	t.Parallel()
	l, cloud := newLand(t), &fakeAWS{}
	l.operate(cloud.install)
	tags := func(value v1alpha1.TagValue) func(*v1alpha1.Stack) {
		return withAWS(v1alpha1.ProviderSettings{DefaultTags: map[string]v1alpha1.TagValue{"a": value, "b": value, "c": value}})
	}
	// A Stack that is being retried has its compilation cached.
	config := queueConfig + `SqsQueue("outside", queue_name="outside", region="eu-north-1")`
	s := l.notReady(l.create(l.stackOf("app", config, withKeys("keys"), tags("cached"))), v1alpha1.ReasonCredentialsMissing, "")
	l.notReady(l.edit(s, tags("first")), v1alpha1.ReasonCredentialsMissing, "")
	l.grantKeys(devAccount)
	for _, value := range []string{"first", "second"} {
		l.applied(l.edit(s, tags(v1alpha1.TagValue(value))))
		l.Expect(cloud.allQueues()).To(gomega.Equal(map[any]any{
			devAccount + "/jobs":    map[string]any{"a": value, "b": "stack", "c": "queue"},
			devAccount + "/outside": map[string]any{"a": value, "b": value, "c": value},
		}))
	}
}

// No key or token is on any surface, although the provider repeats them wherever it can. Request
// ids, progress and the pause that the API asks for do get through.
func TestCredentialsCanary(t *testing.T) {
	t.Parallel()
	l, cloud, log := newLand(t), &fakeAWS{}, &journal{}
	l.grantKeys("expired")
	l.serviceAccount("deployer")
	l.allowToken()
	logger := zap.New(zap.WriteTo(log), zap.Level(zapcore.Level(-10)), zap.UseDevMode(true))
	o := l.operate(cloud.install, func(set *settings) { set.log = func(*reconcile.Request) logr.Logger { return logger } })
	surfaces := &canary{land: l, operator: o, said: []*journal{log, &cloud.events}}
	scan := func(when string) {
		surfaces.run(when, slices.AppendSeq(append(cloud.allTokens(), "hush-id-"), maps.Values(accessKeys(prodAccount))))
	}
	s := l.create(l.stackOf("app", queueConfig+`    SqsQueue("far", queue_name="far", provider_alias="dev")`, withKeys("keys"), destroyed,
		withAWS(v1alpha1.ProviderSettings{Aliases: []v1alpha1.ProviderAlias{{Name: "dev", Credentials: deployerToken}}})))
	l.notReady(s, v1alpha1.ReasonCredentialsExpired, "redacted")
	scan("a failed open")

	cloud.throttled.Store(true)
	l.secret("keys", accessKeys(prodAccount))
	failure := l.notReady(s, v1alpha1.ReasonApplyFailed, "redacted").Status.Failure
	l.Expect(failure.NextRetryTime.Sub(failure.LastTime.Time)).To(gomega.Equal(30 * time.Minute))
	l.Expect(surfaces.database()).To(gomega.And(gomega.ContainSubstring("request_id=req-create"), gomega.MatchRegexp(`node_progress.*message=waiting with`)))
	scan("a failed call")

	cloud.throttled.Store(false)
	l.applied(l.edit(s, annotate(v1alpha1.AnnotationReconcileRequestedAt, "now")))
	l.Expect(cloud.allQueues()).To(gomega.And(gomega.HaveKey(prodAccount+"/jobs"), gomega.HaveKey(devAccount+"/far")))
	scan("a run")

	l.remove(s)
	l.gone(s)
	scan("a destroy")
}
