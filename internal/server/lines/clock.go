package lines

// A retry of a method must give its effects the same inputs. So a method has a clock and random values, as the run of a workflow does.

// describeClock adds the times and the seed to the message that begins a run. That of a workflow has its clock and its seed already.
func (r *run) describeClock(first *Message) {
	if r.attempt.HasClock() {
		first.Now, first.MethodSeed = r.attempt.Now().UnixMilli(), r.attempt.Seed()
	}
	if arrived := r.attempt.Request().Arrived().UnixMilli(); arrived != first.Now {
		first.Arrived = arrived
	}
}

// endOfStep completes the answer to a call, an action or a wait of a method. It leaves alone an answer that lets the code of an action run.
func (r *run) endOfStep(answer *Message) *Message {
	if answer.Key != "" || !r.attempt.HasClock() {
		return answer
	}
	answer.Now = r.attempt.Now().UnixMilli()
	if answer.Error == nil && len(answer.Value) == 0 && r.attempt.IsTrial() { // a failure to decode it would end the trial without its answer
		answer.Guess = true
	}
	return answer
}
