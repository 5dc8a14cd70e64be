package plan

import "slices"

// pair holds the indexes of corresponding items in two lists. An index is -1 if that list has no
// such item.
type pair struct{ old, now int }

// maxAligned limits the total number of cells in the longest-common-subsequence tables of one node.
// Beyond it, lists are compared index by index after their common prefix and suffix are removed.
const maxAligned = 1 << 20

// align returns the differing items of two lists, in order. The items between two unchanged ones
// are paired by position; any surplus counts as added or removed.
func (w *valueDiff) align(old, now []string) []pair {
	start := 0
	for start < len(old) && start < len(now) && old[start] == now[start] {
		start++
	}
	endOld, endNow := len(old), len(now)
	for endOld > start && endNow > start && old[endOld-1] == now[endNow-1] {
		endOld, endNow = endOld-1, endNow-1
	}
	a := &alignment{}
	i, k := start, start
	for _, kept := range w.commonSubsequence(old[start:endOld], now[start:endNow]) {
		a.gap(i, start+kept.old, k, start+kept.now)
		i, k = start+kept.old+1, start+kept.now+1
	}
	a.gap(i, endOld, k, endNow)
	return a.pairs
}

type alignment struct{ pairs []pair }

// gap pairs the items between two unchanged ones.
func (a *alignment) gap(i, endOld, k, endNow int) {
	for i < endOld || k < endNow {
		p := pair{-1, -1}
		if i < endOld {
			p.old = i
			i++
		}
		if k < endNow {
			p.now = k
			k++
		}
		a.pairs = append(a.pairs, p)
	}
}

// commonSubsequence returns the indexes of a longest common subsequence, or nil if finding it would
// exceed maxAligned.
func (w *valueDiff) commonSubsequence(old, now []string) []pair {
	if len(old) == 0 || len(now) == 0 || len(old) > (maxAligned-w.aligned)/len(now) {
		return nil
	}
	w.aligned += len(old) * len(now)
	width := len(now) + 1
	length := make([]int32, (len(old)+1)*width) // of the subsequence from (i, k) on
	for i, a := range slices.Backward(old) {
		for k, b := range slices.Backward(now) {
			if a == b {
				length[i*width+k] = length[(i+1)*width+k+1] + 1
			} else {
				length[i*width+k] = max(length[(i+1)*width+k], length[i*width+k+1])
			}
		}
	}
	var kept []pair
	for i, k := 0, 0; i < len(old) && k < len(now); {
		switch {
		case old[i] == now[k]:
			kept = append(kept, pair{i, k})
			i, k = i+1, k+1
		case length[(i+1)*width+k] >= length[i*width+k+1]:
			i++
		default:
			k++
		}
	}
	return kept
}
