package dispatch

// InDoubt reports whether an earlier try of the action may have happened.
func (a *Action) InDoubt() bool { return a.doubt }
