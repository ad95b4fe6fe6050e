package dispatch

// InDoubt reports whether an earlier try of the action may have happened.
func (a *Action) InDoubt() bool { return a.doubt }

// RolledBack notes that the present try has certainly had no effect, although it leaves no outcome. A later attempt runs the action again.
func (a *Action) RolledBack() {
	if !a.doubt {
		a.withdraw()
	}
}
