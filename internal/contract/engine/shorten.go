package engine

import "strings"

// failureOverhead is the size that each failure has besides its texts.
const failureOverhead = 64

// Size returns the approximate size of f and its causes in a record.
func (f *Failure) Size() int {
	n := failureOverhead + len(f.Code) + len(f.Message) + len(f.Detail) + len(f.Invocation) + len(f.Actor) + len(f.Method)
	for _, c := range f.Causes {
		n += c.Size()
	}
	return n
}

// Shortened returns f if it has at most size bytes, or else a copy of about that size. The copy has
// the beginnings of the texts and the first causes. It lacks a detail that does not fit, since a part
// of one cannot be decoded. It is in doubt if f is.
func (f *Failure) Shortened(size int) *Failure {
	if f.Size() <= size {
		return f
	}
	short := *f
	short.Code, short.Message, short.Causes = beginning(f.Code, NameLimit), beginning(f.Message, size/4), nil
	if len(f.Detail) > size/4 {
		if short.Detail = nil; f.Kind == FailurePanic {
			short.Detail = []byte(beginning(string(f.Detail), size/4))
		}
	}
	left := size - short.Size()
	for _, c := range f.Causes {
		if left <= failureOverhead {
			break
		}
		c = c.Shortened(left / 2)
		short.Causes, left = append(short.Causes, c), left-c.Size()
	}
	if f.InDoubt() {
		return short.Doubted()
	}
	return &short
}

func beginning(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return strings.ToValidUTF8(text[:size], "") + "... (shortened)"
}
