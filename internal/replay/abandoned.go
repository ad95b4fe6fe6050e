package replay

// AwaitsAbandon reports whether the replay can only go on when the code abandons a wait, as it has in an earlier attempt.
func (r *Run) AwaitsAbandon() bool {
	next, w := r.ahead(), head(&r.replayed)
	return r.inPlace == 0 && head(&r.prompt) == nil && w != nil && w.stage == Held && w.recorded == next
}
