package large

import "bytes"

// BeforeAny returns the part of some data before the text of its first reference, even if the data ends within that text.
func BeforeAny(data []byte) []byte {
	before, _, _ := bytes.Cut(data, []byte(mark))
	return before
}
