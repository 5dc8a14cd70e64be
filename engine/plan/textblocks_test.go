package plan_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// mixedPlan has as many nodes of each action as s says. The more important an action is, the
// later its nodes sort.
func mixedPlan(t fataler, s plan.Summary) *plan.Plan {
	before, after := newConfig(), newConfig()
	add := func(c *config, stack string, n int, folder, content string) {
		for i := range n {
			c.file(fmt.Sprintf("%s:local.File:n%04d", stack, i), fmt.Sprintf("%s/%s%d", folder, stack, i), content)
		}
	}
	add(before, "a", s.Noop, "here", "old")
	add(after, "a", s.Noop, "here", "old")
	add(after, "b", s.Create, "here", "new")
	add(before, "c", s.Update, "here", "old")
	add(after, "c", s.Update, "here", "new")
	add(before, "d", s.Replace, "here", "old")
	add(after, "d", s.Replace, "there", "old")
	add(before, "e", s.Delete, "here", "old")
	return mustPlan(t, after, applied(t, before))
}

func TestBoundedText(t *testing.T) {
	const maxBytes = 4096
	for _, c := range []struct {
		why      string
		nodes    plan.Summary
		warnings int
		want     []string
	}{
		{"one delete behind many updates is shown", plan.Summary{Update: 400, Delete: 1}, 0, []string{"- delete ", "Plan: 400 to change, 1 to destroy"}},
		{"fields of replaces push no name out", plan.Summary{Replace: 90, Delete: 1}, 0, []string{"- delete ", "not shown: the fields of "}},
		{"creates push no warning out", plan.Summary{Create: 400}, 1, []string{"warning: look"}},
		{"warnings push no create out", plan.Summary{Create: 1}, 400, []string{"+ create ", "line(s) of policies and warnings"}},
	} {
		p := mixedPlan(t, c.nodes)
		p.Warnings = slices.Repeat([]string{"look"}, c.warnings)
		text := p.TextWith(plan.TextOptions{MaxBytes: maxBytes})
		for _, want := range c.want {
			if !strings.Contains(text, want) || len(text) > maxBytes {
				t.Errorf("%s: want %q within %d bytes, got %d:\n%s", c.why, want, maxBytes, len(text), text)
			}
		}
	}
}

// Law: a text that fits is whole; any other keeps the bound, shows no node while a more important
// one is left out, and counts every node that it does not show.
func TestBoundedTextLaw(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.SliceOfN(rapid.IntRange(0, 50), 5, 5).Draw(t, "nodes")
		all := plan.Summary{Create: n[0], Update: n[1], Replace: n[2], Delete: n[3], Noop: n[4]}
		p, maxBytes := mixedPlan(t, all), rapid.IntRange(512, 8192).Draw(t, "maxBytes")
		text := p.TextWith(plan.TextOptions{MaxBytes: maxBytes})
		if whole := p.Text(); len(whole) <= maxBytes {
			if text != whole {
				t.Fatalf("a text that fits was changed:\n%s", text)
			}
			return
		}
		left := plan.Summary{
			Create: all.Create - strings.Count(text, "+ create"), Update: all.Update - strings.Count(text, "~ update"),
			Replace: all.Replace - strings.Count(text, "± replace"), Delete: all.Delete - strings.Count(text, "- delete"), Noop: all.Noop,
		}
		destroys := left.Delete + left.Replace
		switch {
		case len(text) > maxBytes:
			t.Fatalf("%d bytes", len(text))
		case strings.Contains(text, "  = "), destroys > 0 && left.Update < all.Update, destroys+left.Update > 0 && left.Create < all.Create:
			t.Fatalf("a less important node took room:\n%s", text)
		case left != plan.Summary{} && !strings.Contains(text, "not shown: "+left.String()), !strings.Contains(text, "Plan: "+all.String()):
			t.Fatalf("want %s of %s counted as not shown:\n%s", left, all, text)
		}
	})
}

// Law: the pages keep the bound, and together name every delete and replace exactly once.
func TestTextPagesLaw(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.SliceOfN(rapid.IntRange(0, 50), 4, 4).Draw(t, "nodes")
		p := mixedPlan(t, plan.Summary{Create: n[0], Update: n[1], Replace: n[2], Delete: n[3]})
		maxBytes := rapid.IntRange(512, 4096).Draw(t, "maxBytes")
		pages := p.TextPages(plan.TextOptions{Public: plan.DisclosePrintable, MaxBytes: maxBytes})
		for i, page := range pages {
			if len(page) > maxBytes {
				t.Fatalf("page %d has %d bytes", i+1, len(page))
			}
		}
		text := strings.Join(pages, "")
		for row, count := range map[string]int{"± replace": n[2], "- delete ": n[3]} {
			for i := range count {
				if strings.Count(text, fmt.Sprintf("%s local.File:n%04d", row, i)) != 1 {
					t.Fatalf("%s of node %d is not there once:\n%s", row, i, text)
				}
			}
		}
	})
}

func TestRemovedGuardIsNotPushedOut(t *testing.T) {
	p := mixedPlan(t, plan.Summary{Update: 400})
	p.Changes[399].Prior.PreventDestroy = true
	if text := p.TextWith(plan.TextOptions{Public: plan.DisclosePrintable, MaxBytes: 4096}); !strings.Contains(text, "n0399  [guard removed]") {
		t.Error(text)
	}
}
