package firstgc

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

func setting() int {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64())
}

func TestOnlyOneCollectionIsPostponed(t *testing.T) {
	g := NewWithT(t)
	runtime.GC() // the one that init postponed
	g.Eventually(setting, time.Minute).ShouldNot(Equal(percent))
	usual := setting()

	postpone()
	g.Expect(setting()).To(Equal(percent))
	runtime.GC()
	g.Eventually(setting, time.Minute).Should(Equal(usual))
}
