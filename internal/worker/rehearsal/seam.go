// Package rehearsal replays a saved run on some code without any effect, and says what the next attempt of the run would do.
// The check before a deployment uses it, and so does a worker whose replay meets a new step.
//
// Each replay, a [Pass], is an ordinary attempt on a worker of its own, whose session has no engine (session.go).
// judgement.go, keptsteps.go and survey.go decide which passes a question needs, and forecast.go what the end of a pass means.
//
// This file has all that the package needs of the dispatcher. The mutex of the [Host] guards a Pass and its [Run]. It is held
// during each call of an exported method of either, except for Pass.Finish and Pass.ReviewedUndos.
package rehearsal

import (
	"context"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Rehearser replays saved runs on the code of one release. It is safe for concurrent use.
type Rehearser struct {
	Version   string
	Workflows []string
	Languages map[string]string // by workflow, as in fate.Language
	NewHost   func(*Pass) Host  // returns a worker with the code, which reports its attempt to the pass
	IsBug     func(*engine.Failure) bool
	// Decides is true if a run waits for the passes, and may be parked by their result.
	Decides bool
	// Values returns the place of the large values to which the saved runs refer. It is nil if they come from files, which have those values.
	Values func() large.Place
}

// Host is the worker of one pass.
type Host interface {
	sync.Locker
	Join(context.Context, engine.Engine) error
	Deliver(engine.Delivery)
	Respond(engine.Response)
	Close(context.Context) error
}

// Run is the attempt that a pass follows.
type Run interface {
	Request() *engine.Request
	IsUnderWay() bool       // the attempt has begun, and has not left its actor
	Code() replay.Code      // says whether the code only waits
	Fault() *engine.Failure // the reason to park the run, or nil
	Canceled() bool
	Inherits() bool                       // a run of format 42 has not come to all its results
	MayRepeatInherited(*replay.Step) bool // and the step is a new effect
	HasSent(*replay.Step) bool            // an earlier attempt has sent this delegate

	Find(engine.ID) *engine.Made  // returns the newest attempt of an action, a call or a question, or nil
	Reach(engine.ID) *engine.Made // is Find, and notes that the code has come to the step
	Note(engine.Made)             // adds an attempt
	Made() []engine.Made          // returns all attempts in their order, with the trail so far

	AskIdle() // asks code in another process whether it only waits
	Halt()    // ends the attempt
	Advance() // wakes the waits that may continue
}
