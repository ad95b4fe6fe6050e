package args

import (
	"bytes"
	"unicode/utf8"
)

// Marks are a text with which an SDK restores what JSON lacks, such as the class Date or a time
// zone. The engine does not interpret them. It records them behind their value as white space,
// a space for each bit 0 and a tab for each 1, so every other reader sees plain JSON.

// marksBegin separates a value from its marks. No codec ends a value so.
const marksBegin = "\t \t\t  \t\t"

// WithMarks returns the recorded form of a value.
func WithMarks(value []byte, marks string) []byte {
	if marks == "" || len(value) == 0 {
		return value
	}
	value = append(value, marksBegin...)
	for _, c := range []byte(marks) {
		for bit := 7; bit >= 0; bit-- {
			value = append(value, " \t"[c>>bit&1])
		}
	}
	return value
}

// CutMarks is the reverse of WithMarks.
func CutMarks(recorded []byte) (value []byte, marks string) {
	if n := len(recorded); n == 0 || recorded[n-1] > ' ' {
		return recorded, ""
	}
	value = bytes.TrimRight(recorded, " \t")
	bits, ok := bytes.CutPrefix(recorded[len(value):], []byte(marksBegin))
	if !ok || len(bits)%8 != 0 {
		return recorded, ""
	}
	text := make([]byte, len(bits)/8)
	for i, c := range bits {
		if c == '\t' {
			text[i/8] |= 0x80 >> (i % 8)
		}
	}
	if !utf8.Valid(text) {
		return recorded, ""
	}
	return value, string(text)
}

// AreMarks reports whether the spaces and tabs at the end of a value are marks, given their number and at least their first 8.
func AreMarks(begin []byte, n int) bool {
	return bytes.HasPrefix(begin, []byte(marksBegin)) && (n-len(marksBegin))%8 == 0
}
