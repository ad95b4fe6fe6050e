package engine

// Passed says why the resume of a parked request to an actor may do harm. It is empty if there is no such reason, and always for a
// run, an undo, a report, and a callee for which a parked run still waits.
type Passed string

// The reasons.
const (
	Overtaken      Passed = "overtaken"       // a later request to the actor has run, or would run before the resumed request
	CallerGone     Passed = "caller_gone"     // the caller has received ErrParked, and has continued or has ended
	MaybeOvertaken Passed = "maybe_overtaken" // an older release has parked the request, or the request has been on disk
)
