// Package shape has the workflows of the benchmark internal/bench/shapes as data, and the loop of its worker processes, for Pawl and for DBOS.
// internal/bench/languages/shape.py is the same loop in Python.
package shape

import (
	"math/rand/v2"
	"strings"
)

// Shape is the input of a run that has Steps actions, each of which returns Bytes of text. The run returns its Payload.
type Shape struct {
	Steps int `json:"steps"`
	Bytes int `json:"bytes"`
}

// The shapes that are measured.
var (
	Empty    = Shape{3, 8}
	Order    = Shape{5, 2 << 10}
	Agent    = Shape{100, 4 << 10}
	Document = Shape{4, 256 << 10}
	Large    = Shape{3, 2 << 20}
	Film     = Shape{1, 100 << 20}
)

// Payload returns the bytes that the actions of one run return.
func (s Shape) Payload() int { return s.Steps * s.Bytes }

// Page is the result of an action.
type Page struct{ Text string }

// Text is the source of the pages.
type Text string

// Page returns a random part of the text, or several if the text is too short.
func (t Text) Page(bytes int) Page {
	if piece := len(t) / 2; bytes >= len(t) {
		var b strings.Builder
		for b.Grow(bytes); b.Len() < bytes; {
			b.WriteString(t.Page(min(piece, bytes-b.Len())).Text)
		}
		return Page{b.String()}
	}
	at := rand.IntN(len(t) - bytes)
	return Page{string(t[at : at+bytes])}
}

// NewText returns ASCII text that compresses about as English does, since its words have Zipf's frequencies. The text has commas,
// quotes and line breaks, so JSON must escape some characters.
func NewText(bytes int) Text {
	r := rand.New(rand.NewPCG(1, 2))
	words := make([]string, 20_000)
	for i := range words {
		for range 2 + r.IntN(8) {
			words[i] += string(rune('a' + r.IntN(26)))
		}
	}
	zipf, marks := rand.NewZipf(r, 1.1, 2, uint64(len(words)-1)), []string{", ", ", ", ", ", ". ", ". ", ". ", ".\n", `" `}
	var b strings.Builder
	for b.Len() < bytes {
		b.WriteString(words[zipf.Uint64()])
		if r.IntN(10) == 0 {
			b.WriteString(marks[r.IntN(len(marks))])
		} else {
			b.WriteByte(' ')
		}
	}
	return Text(b.String())
}
