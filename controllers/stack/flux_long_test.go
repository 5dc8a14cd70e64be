//go:build long

package stack

import (
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

func init() { fluxTests["the real source-controller"] = testSourceController }

// testSourceController pushes commits to a Git server, and logs the time from Flux publishing
// each to the Stack showing its plan.
func testSourceController(l *fluxLand) {
	flux, err := devenv.Cluster(l.TB).StartSourceController(l.Context(), l.namespace)
	l.Expect(err).NotTo(gomega.HaveOccurred())
	l.Cleanup(func() { l.Expect(flux.Stop()).To(gomega.Succeed()) })
	git, err := devenv.StartGitServer(l.Context(), l.TempDir())
	l.Expect(err).NotTo(gomega.HaveOccurred())
	l.Cleanup(git.Close)
	l.options.Servers = []string{flux.URL}
	l.start()
	repository := l.createSource("GitRepository", l.namespace, map[string]any{"interval": "1h", "url": git.URL, "ref": map[string]any{"branch": "main"}})
	s := l.create(l.stackFrom("GitRepository", require(v1alpha1.ApprovalAlways)))
	l.refused(s, v1alpha1.ReasonInputUnavailable, "it reports: ") // the repository is empty

	for _, count := range []int{0, 2000} {
		var took []time.Duration
		files := randomFiles(count)
		for range 5 {
			text := rand.Text()
			files["infra/envs/main.py"] = greeting("a.txt", text)
			revision := l.push(git, repository, files)
			published := time.Now()
			l.evaluatedAt(s, revision)
			s = l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonApprovalRequired)
			took = append(took, time.Since(published).Round(time.Millisecond))
			s = l.appliedAt(l.edit(s, approve(s.Status.Plan.Digest)), revision)
			l.Expect(l.files(s)).To(gomega.HaveKeyWithValue("a.txt", text))
		}
		slices.Sort(took)
		l.Logf("from published to plan shown, with %d other files of 10 KiB: %v", count, took)
	}
}

// push commits files, and returns the revision as soon as Flux has published it.
func (l *fluxLand) push(git *devenv.GitServer, repository *unstructured.Unstructured, files map[string]string) string {
	l.Helper()
	commit, err := git.Push(l.Context(), "Change the greeting", files)
	l.Expect(err).NotTo(gomega.HaveOccurred())
	l.requestSync(repository, commit)
	revision := "main@sha1:" + commit
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.client.Get(l.Context(), client.ObjectKeyFromObject(repository), repository)).To(gomega.Succeed())
		g.Expect(repository.Object["status"]).To(gomega.HaveKeyWithValue("artifact", gomega.HaveKeyWithValue("revision", revision)))
	})
	return revision
}

func randomFiles(count int) map[string]string {
	files, random := map[string]string{}, make([]byte, 5<<10)
	for i := range count {
		_, _ = rand.Read(random)
		files[fmt.Sprintf("infra/data/%d.txt", i)] = fmt.Sprintf("%x", random)
	}
	return files
}
