package graph

import "container/heap"

// Index returns the index of a node in the sorted ids, which is also its index in any other list sorted by the same
// ids.
func (g *Graph) Index(id string) (int, bool) {
	i, ok := g.index[id]
	return i, ok
}

// DepsAt returns the sorted indexes of the dependencies of the node at index i. The caller must not modify the
// list.
func (g *Graph) DepsAt(i int) []int { return g.deps[i] }

// Downstream returns the indexes of the seeds and all their transitive dependents, dependencies first. It visits only
// that part of the graph.
func (g *Graph) Downstream(seeds []int) []int {
	if len(seeds) == 0 {
		return nil
	}
	reached := make([]bool, len(g.ids))
	var part []int
	for _, seed := range seeds {
		if !reached[seed] {
			reached[seed] = true
			part = append(part, seed)
		}
	}
	for at := 0; at < len(part); at++ {
		for _, next := range g.dependents[part[at]] {
			if !reached[next] {
				reached[next] = true
				part = append(part, next)
			}
		}
	}
	waiting := make(map[int]int, len(part))
	var ready queue
	for _, node := range part {
		for _, dep := range g.deps[node] {
			if reached[dep] {
				waiting[node]++
			}
		}
		if waiting[node] == 0 {
			ready = append(ready, node)
		}
	}
	heap.Init(&ready)
	order := part[:0] // reuse part, which is no longer needed
	for len(ready) > 0 {
		node := heap.Pop(&ready).(int)
		order = append(order, node)
		for _, next := range g.dependents[node] {
			if waiting[next]--; waiting[next] == 0 {
				heap.Push(&ready, next)
			}
		}
	}
	return order
}
