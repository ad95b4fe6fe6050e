package wording

// These texts never change. A replay builds each of them again, in an error that a workflow can catch. An open run may have
// passed that error's text to a step, whose input each replay compares with the record.
const (
	// ActionGivenUp is a format for the action's name and the number of its attempts. The last error follows.
	ActionGivenUp = "give up the action %q after try %d: "
	// MayHaveHappened is the message of the cause that puts an error in doubt.
	MayHaveHappened = "a try of an action may have happened"
	// CalleeParked ends the error that a calling method or workflow gets from a parked callee.
	CalleeParked = "given up" + ActsOnCallee
	// ActsOnCallee is the advice in CalleeParked.
	ActsOnCallee = ": an operator can resume, answer, skip or cancel it"
	// QuestionClosed is the error of a wait that its run has closed.
	QuestionClosed = "the workflow has closed the question"
	// ChildLost is the error of a child that was canceled, since something else was first.
	ChildLost = "the delegate has lost a wait for any"
	// ChildIDTaken is the error of a child whose workflow has a run with its id.
	ChildIDTaken = "the workflow has a run with this id already, and a delegate has to start its own: give it another id, or start the run and wait for its result"
	// OfferTooDeep is a format for the limit of the depth.
	OfferTooDeep = "the value of the offer is nested more than %d levels deep"
)

// These name the part that is too large, or malformed, in such an error.
const (
	TheOffer        = "the offer"
	NameOfOffer     = "name of the offer"
	KeyOfOffer      = "key of the offer"
	QuestionSubject = "the subject of the question"
)
