package engine

import (
	"bytes"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// The engine drops a chunk unless it finds the text of a reference.
func TestEncodingsShowTheirReferences(t *testing.T) {
	described := large.Describe(bytes.Repeat([]byte("7"), large.From))
	reference := described.Encode()
	all := slices.Repeat([]Answered{{Name: "child", Outcome: Outcome{Value: reference}}}, 2*AnswersLimit/len(reference))
	FitAnswers(all)
	answers := EncodeAnswers(all[len(all)-1:])
	if decoded, err := DecodeAnswers(answers); err != nil || !bytes.Equal(decoded[0].Value, reference) || !slices.Equal(large.ChunksIn(answers), described.Chunks) {
		t.Errorf("the answers are %s: %v", answers, err)
	}
	note := (&ActionFinding{Outcome: Outcome{Value: reference}}).Note("ann has settled it")
	if _, f := ReadSettlement(note); !bytes.Equal(f.Outcome.Value, reference) || !slices.Equal(large.ChunksIn(note), described.Chunks) {
		t.Errorf("the note is %s", note)
	}
}

func TestReferenceComparesLikeItsValue(t *testing.T) {
	undo := func(payload []byte) *Request { return &Request{Payload: payload, Undo: &Undo{}} }
	declared := func(payload []byte) uint64 {
		r := Reminder{Payload: payload, Every: 1}
		r.Declare(r.Due)
		return r.Declared
	}
	for _, size := range []int{1, large.HeadBytes + 1, large.From, large.Inspected + 1} {
		value, other := bytes.Repeat([]byte("7"), size), append(bytes.Repeat([]byte("7"), size-1), '8')
		for _, recorded := range [][]byte{value, large.Describe(value).Encode()} {
			if d := DigestOfUndo(undo(recorded)); !d.IsOf(undo(value)) || d.IsOf(undo(other)) {
				t.Errorf("%d bytes as %.9s: the digest of an undo is wrong", size, recorded)
			}
			if h := TraceValue(recorded); h != TraceValue(value) || h == TraceValue(other) {
				t.Errorf("%d bytes as %.9s: the hash in a trace is wrong", size, recorded)
			}
			if size > large.Inspected && (declared(recorded) != declared(value) || declared(recorded) == declared(other)) {
				t.Errorf("%d bytes as %.9s: the digest of a reminder is wrong", size, recorded)
			}
		}
	}
}
