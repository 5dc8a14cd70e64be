package sqlite

import (
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// BenchmarkGroupCommit is durable nodes per second: 64 workers that write a row ahead and
// then the row.
func BenchmarkGroupCommit(b *testing.B) {
	for b.Loop() {
		var commits atomic.Int64
		s := open(b, "", func(o *Options) { o.Observe = func() { commits.Add(1) } })
		fence := take(b, s, "run")
		began := time.Now()
		const nodes = 10_000
		var next atomic.Int64
		var all sync.WaitGroup
		for range 64 {
			all.Go(func() {
				for n := next.Add(1); n <= nodes; n = next.Add(1) {
					for _, status := range []string{state.StatusCreating, state.StatusCreated} {
						row := &state.Row{ID: fmt.Sprintf("s:local.Null:n%d", n), Type: "local.Null", Status: status, Properties: map[string]any{"n": n}}
						if err := s.Commit(b.Context(), partition, fence, state.Batch{PutRows: []*state.Row{row}}); err != nil {
							b.Error(err)
							return
						}
					}
				}
			})
		}
		all.Wait()
		b.ReportMetric(nodes/time.Since(began).Seconds(), "nodes/s")
		b.ReportMetric(float64(commits.Load()), "commits")
	}
}

// nullRows are rows as an apply of that many local.Null resources writes them.
func nullRows(count int, status string) []*state.Row {
	rows := make([]*state.Row, count)
	for i := range rows {
		values := map[string]any{"triggers": map[string]any{"i": strconv.Itoa(i)}}
		rows[i] = &state.Row{
			ID: fmt.Sprintf("s:local.Null:n%d", i), Type: "local.Null", Kind: "resource", Provider: "local", ProviderVersion: "1.0.0",
			InputHash: fmt.Sprintf("%064d", i), Status: status, Properties: values, RowUID: uuid.NewString(), Attempt: uuid.NewString(),
		}
		if status == state.StatusCreated {
			rows[i].Outputs = values
		}
	}
	return rows
}

// BenchmarkCommit writes 5,000 nodes ahead and confirms them, in commits of a fixed size.
func BenchmarkCommit(b *testing.B) {
	const nodes = 5000
	ahead, confirmed := nullRows(nodes, state.StatusCreating), nullRows(nodes, state.StatusCreated)
	for _, size := range []int{10, 100, 250} {
		b.Run(fmt.Sprintf("rows=%d", size), func(b *testing.B) {
			for b.Loop() {
				s := open(b, "")
				fence := take(b, s, "run")
				for i := 0; i < nodes; i += size {
					for _, rows := range [][]*state.Row{ahead, confirmed} {
						if err := s.Commit(b.Context(), partition, fence, state.Batch{PutRows: rows[i : i+size]}); err != nil {
							b.Fatal(err)
						}
					}
				}
			}
		})
	}
}

// BenchmarkLoad reads 5,000 nodes.
func BenchmarkLoad(b *testing.B) {
	s := open(b, "")
	if err := s.Commit(b.Context(), partition, take(b, s, "run"), state.Batch{PutRows: nullRows(5000, state.StatusCreated)}); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := s.Load(b.Context(), partition); err != nil {
			b.Fatal(err)
		}
	}
}
