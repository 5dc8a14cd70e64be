package plan

import (
	"fmt"
	"slices"
	"strings"
)

// textBlocks is the text of a plan together with what each part of it is, so that it can be
// shortened without being parsed.
type textBlocks struct {
	strings.Builder

	blocks  []block
	heading int // index of the latest blockStack
}

// block is a run of whole lines that is kept or left out as one. It ends where the next begins.
type block struct {
	kind    blockKind
	start   int // offset in the text
	heading int // index of the block that has to be shown with it; its own if there is none
	kept    bool
}

type blockKind int

const (
	blockSummary blockKind = iota
	blockVerdict           // a violation of a policy, or a warning
	blockNote              // inputs, selection, renames, an output
	blockStack             // the heading of a stack; the kinds below stand under one
	blockDelete
	blockReplace
	blockReplaceFields // apart from their node, so that they push no other node's name out
	blockUpdate
	blockStateOnly
	blockCreate
	blockUnchanged
)

var blockKinds = map[Action]blockKind{Create: blockCreate, Update: blockUpdate, Replace: blockReplace, Delete: blockDelete, Noop: blockUnchanged}

func blockOf(c *Change) blockKind {
	if c.StateOnly {
		return blockStateOnly
	}
	return blockKinds[c.Action]
}

// begin starts a block: what is written next belongs to it.
func (t *textBlocks) begin(kind blockKind) {
	b := block{kind: kind, start: t.Len(), heading: len(t.blocks), kept: kind == blockSummary}
	switch {
	case kind == blockStack:
		t.heading = len(t.blocks)
	case kind > blockStack:
		b.heading = t.heading
	}
	t.blocks = append(t.blocks, b)
}

func (t *textBlocks) textOf(i int) string {
	if i == len(t.blocks)-1 {
		return t.String()[t.blocks[i].start:]
	}
	return t.String()[t.blocks[i].start:t.blocks[i+1].start]
}

const (
	// summaryBytes is the most that the summary and the count of what was left out take.
	summaryBytes = 512
	// notesShare is the fraction, 1/n, of the room that verdicts and notes get ahead of updates
	// and creates, so that neither side can push the other out.
	notesShare = 8
)

// within returns the text, shortened as TextOptions.MaxBytes says. What is kept stays in its
// order. all counts the nodes of the whole text.
func (t *textBlocks) within(maxBytes int, all Summary) string {
	if maxBytes == 0 || t.Len() <= maxBytes {
		return t.String()
	}
	t.choose(maxBytes - summaryBytes)
	var out strings.Builder
	for i, b := range t.blocks {
		if b.kind == blockSummary {
			out.WriteString(t.omissions(all))
		}
		if b.kept {
			out.WriteString(t.textOf(i))
		}
	}
	return out.String()
}

// choose marks the blocks that are kept in room bytes. No node is kept while a more important
// one is left out.
func (t *textBlocks) choose(room int) {
	if !t.keep(&room, blockDelete, blockReplace) {
		return
	}
	share := room / notesShare
	room -= share
	t.keep(&share, blockVerdict)
	t.keep(&share, blockNote)
	room += share
	for _, kind := range []blockKind{blockReplaceFields, blockUpdate, blockStateOnly, blockCreate, blockVerdict, blockNote} {
		if !t.keep(&room, kind) {
			return
		}
	}
}

// keep marks every block of these kinds that still fits, with its heading, and subtracts their
// size from room. It reports whether all of them fitted.
func (t *textBlocks) keep(room *int, kinds ...blockKind) bool {
	all := true
	for i, b := range t.blocks {
		if b.kept || !slices.Contains(kinds, b.kind) {
			continue
		}
		size := len(t.textOf(i))
		if b.heading != i && !t.blocks[b.heading].kept {
			size += len(t.textOf(b.heading))
		}
		if size > *room {
			all = false
			continue
		}
		*room -= size
		t.blocks[i].kept, t.blocks[b.heading].kept = true, true
	}
	return all
}

// omissions is the line that counts what is not kept.
func (t *textBlocks) omissions(all Summary) string {
	n := map[blockKind]int{}
	for i, b := range t.blocks {
		if !b.kept && strings.TrimSpace(t.textOf(i)) != "" {
			n[b.kind]++
		}
	}
	var parts []string
	nodes := Summary{
		Create: n[blockCreate], Update: n[blockUpdate], Replace: n[blockReplace], Delete: n[blockDelete],
		StateOnly: n[blockStateOnly], Noop: n[blockStateOnly] + all.Noop - all.StateOnly,
	}
	if nodes != (Summary{}) {
		parts = append(parts, nodes.String())
	}
	for _, other := range []struct {
		kind   blockKind
		format string
	}{
		{blockReplaceFields, "the fields of %d replace(s)"},
		{blockVerdict, "%d line(s) of policies and warnings"},
		{blockNote, "%d output(s) and note(s)"},
	} {
		if n[other.kind] > 0 {
			parts = append(parts, fmt.Sprintf(other.format, n[other.kind]))
		}
	}
	return "\n… not shown: " + strings.Join(parts, ", ") + "\n"
}
