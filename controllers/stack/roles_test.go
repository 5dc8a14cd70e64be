package stack

import (
	"os"
	"testing"

	"github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// Status records which approvals were used, so no role shipped for tenants may write it.
func TestTenantCannotWriteStatus(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	tenant := l.tenant("stack_viewer_role.yaml", "stack_editor_role.yaml")
	s := l.stackOf("app", "")
	s.Status.ObservedGeneration = 7
	l.eventually(func(g gomega.Gomega) { g.Expect(tenant.Create(t.Context(), s)).To(gomega.Succeed()) })
	forged := client.RawPatch(types.MergePatchType, []byte(`{"status":{"observedGeneration":7}}`))
	l.Expect(tenant.Status().Patch(t.Context(), s, forged)).To(gomega.MatchError(apierrors.IsForbidden, "forbidden"))
	l.Expect(tenant.Status().Update(t.Context(), s)).To(gomega.MatchError(apierrors.IsForbidden, "forbidden"))
	l.Expect(tenant.Patch(t.Context(), s, forged)).To(gomega.Succeed())
	l.Expect(l.read(s).Status).To(gomega.BeZero(), "a write of the Stack itself ignores status")
}

// tenant is a client that has the roles of these files of config/rbac in the land's namespace.
func (l *land) tenant(files ...string) client.Client {
	l.Helper()
	config := rest.CopyConfig(devenv.Cluster(l.TB).RESTConfig)
	config.Impersonate.UserName = "tenant"
	for _, name := range files {
		text, err := os.ReadFile("../../config/rbac/" + name)
		l.Expect(err).NotTo(gomega.HaveOccurred())
		var role rbacv1.ClusterRole
		l.Expect(yaml.UnmarshalStrict(text, &role)).To(gomega.Succeed())
		named := metav1.ObjectMeta{Namespace: l.namespace, Name: role.Name}
		l.Expect(l.client.Create(l.Context(), &rbacv1.Role{ObjectMeta: named, Rules: role.Rules})).To(gomega.Succeed())
		l.Expect(l.client.Create(l.Context(), &rbacv1.RoleBinding{
			ObjectMeta: named, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: role.Name},
			Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: config.Impersonate.UserName}},
		})).To(gomega.Succeed())
	}
	c, err := client.New(config, client.Options{Scheme: testScheme})
	l.Expect(err).NotTo(gomega.HaveOccurred())
	return c
}
