//go:build long

package main

import (
	"fmt"
	"testing"
)

// Twenty rounds at each parallelism, from 1 to more than the machine has processors.
func TestResumedRunWritesNothingOftenEnough(t *testing.T) {
	for _, parallelism := range []int{1, 10, 64} {
		for round := range 20 {
			t.Run(fmt.Sprintf("%d at once, round %d", parallelism, round+1), func(t *testing.T) { resumed(t, parallelism) })
		}
	}
}
