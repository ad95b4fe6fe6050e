package replay

import "github.com/pawl-go/pawl/internal/contract/engine"

// OutlookQuestion is the name of the engine.Question for an Outlook. Its body is an engine.SavedRun, and its answer is JSON, or null if
// the dry pass shows nothing.
const OutlookQuestion = "outlook"

// Outlook is what the deployed code does behind the recorded steps of a stopped run, if each of those steps keeps its outcome.
type Outlook struct {
	// Failure is the error with which the code ends, without its detail and its causes. It is nil if the code continues, or succeeds.
	Failure *engine.Failure `json:"failure,omitempty"`
	// HasNewStep is true if the code takes a step without a record before it fails, such as a tell.
	HasNewStep bool `json:"has_new_step,omitempty"`
}

// OutlookOfFailure returns the outlook of code that ends with an error.
func OutlookOfFailure(f *engine.Failure, hasNewStep bool) *Outlook {
	return &Outlook{Failure: &engine.Failure{Kind: f.Kind, Code: f.Code, Message: f.Message}, HasNewStep: hasNewStep}
}

// Repeats reports whether the code does nothing but end with a recorded error again. The outlook may be nil.
func (o *Outlook) Repeats(recorded *engine.Failure) bool {
	if o == nil || o.Failure == nil || o.HasNewStep {
		return false
	}
	f := o.Failure
	return f.Kind == recorded.Kind && f.Code == recorded.Code && f.Message == recorded.Message
}
