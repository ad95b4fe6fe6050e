package engine

import "slices"

// CodePlainLink is the code of a cause of an error that passes on ErrParked. A call without Once lies on the way to the parked callee, so no
// repetition finds that callee again.
const CodePlainLink = "plain_link"

// Because returns a copy of f with further causes.
func (f *Failure) Because(causes ...*Failure) *Failure {
	marked := *f
	marked.Causes = slices.Concat(f.Causes, causes)
	return &marked
}

// PassesParked reports whether f, which may be nil, is ErrParked, or wraps that error without a code of its own.
func (f *Failure) PassesParked() bool {
	return f != nil && (f.Is(ErrParked) || f.Code == "" && slices.ContainsFunc(f.Causes, (*Failure).PassesParked))
}

// ParkedCalls returns the invocations that f and its causes name as parked, and whether one of the causes is CodePlainLink.
func (f *Failure) ParkedCalls() (ids []ID, hasPlainLink bool) {
	if id, err := ParseID(f.Invocation); f.Is(ErrParked) && err == nil {
		ids = append(ids, id)
	}
	for _, c := range f.Causes {
		below, plain := c.ParkedCalls()
		ids, hasPlainLink = append(ids, below...), hasPlainLink || plain || c.Is(CodePlainLink)
	}
	return ids, hasPlainLink
}
