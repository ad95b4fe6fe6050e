package engine

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

// A delegate's parent gets the stored text of ErrParked, and a client that asks later gets an explanation.
func TestBothWordingsOfAParkHaveOneHash(t *testing.T) {
	parked := func(r *Request, why string) (message, hash string) {
		cause := Fail(ErrBadState, why)
		cause.Causes = []*Failure{Fail(wording.CodeHint, wording.ErrorInHint+"\nDeploy a fix.")}
		var e trace.Event
		o := Outcome{Failure: Parked(r, cause)}
		o.Trace(&e)
		return o.Failure.Message, e.Hash
	}
	forParent, parentHash := parked(&Request{Delegation: &Delegation{}}, "a bug")
	forClient, clientHash := parked(&Request{}, "a bug")
	if forParent == forClient || parentHash != clientHash {
		t.Errorf("%q has the hash %s, and %q has %s; want two texts with one hash", forParent, parentHash, forClient, clientHash)
	}
	if _, other := parked(&Request{}, "another bug"); other == clientHash {
		t.Error("two causes have one hash")
	}
}
