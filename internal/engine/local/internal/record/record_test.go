package record

import (
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func genID(t *rapid.T) engine.ID {
	return engine.ID{Hi: rapid.Uint64().Draw(t, "hi"), Lo: rapid.Uint64().Draw(t, "lo")}
}

func genFailure(depth int) *rapid.Generator[*engine.Failure] {
	return rapid.Custom(func(t *rapid.T) *engine.Failure {
		f := &engine.Failure{
			Kind: engine.FailureKind(rapid.IntRange(0, 2).Draw(t, "kind")), Code: rapid.String().Draw(t, "code"), Message: rapid.String().Draw(t, "message"),
			Detail: genBytes(t), Invocation: rapid.String().Draw(t, "invocation"), Actor: rapid.String().Draw(t, "actor"), Method: rapid.String().Draw(t, "method"),
		}
		if depth > 0 {
			f.Causes = rapid.SliceOfN(genFailure(depth-1), 0, 2).Draw(t, "causes")
			if len(f.Causes) == 0 {
				f.Causes = nil
			}
		}
		return f
	})
}

func genBytes(t *rapid.T) []byte {
	if rapid.Bool().Draw(t, "nil") {
		return nil
	}
	return rapid.SliceOfN(rapid.Byte(), 0, 300).Draw(t, "bytes")
}

func TestRequestsAreReadAsTheyWereWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := engine.Request{
			Frame: engine.Frame{ID: genID(t), Actor: engine.Actor{Type: rapid.String().Draw(t, "type"), ID: rapid.String().Draw(t, "id")}, Depth: rapid.Int32Range(0, 1000).Draw(t, "depth")},
			Step:  rapid.Uint32Range(1, 1<<31).Draw(t, "step"), Kind: engine.Kind(rapid.IntRange(0, 2).Draw(t, "kind")), Method: rapid.String().Draw(t, "method"), Payload: genBytes(t),
			Once: rapid.Bool().Draw(t, "once"), Keyed: rapid.Bool().Draw(t, "keyed"), InPlace: rapid.Bool().Draw(t, "in place"), Waiter: genID(t),
			NotBefore: time.Unix(0, rapid.Int64Range(-1<<62, 1<<62).Draw(t, "not before")), Created: time.Unix(0, rapid.Int64Range(-1<<62, 1<<62).Draw(t, "created")),
		}
		later := rapid.Bool().Draw(t, "scheduled")
		w := &Encoder{}
		w.Request(&r, engine.ID{}, later)
		d := Decoder{Rest: w.Buf}
		if !d.Next() || d.Field != OpRequest || len(d.Rest) != 0 {
			t.Fatalf("field %d, left %d", d.Field, len(d.Rest))
		}
		var x RequestOp
		if err := x.Decode(d.Body, &Names{}); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(*x.Request, r) || x.Scheduled != later {
			t.Fatalf("read %+v, written %+v", x.Request, r)
		}
	})
}

func TestOutcomesAreReadAsTheyWereWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := &Ending{
			ID: genID(t), Step: rapid.Uint32().Draw(t, "step"), Outcome: &engine.Outcome{}, Ended: time.Unix(0, rapid.Int64Range(-1<<62, 1<<62).Draw(t, "ended")), Finger: rapid.Uint64().Draw(t, "print"),
			Earlier: rapid.Uint32().Draw(t, "earlier"), Lost: rapid.Uint32().Draw(t, "lost"), Ran: time.Duration(rapid.Int64Min(0).Draw(t, "ran")),
		}
		if rapid.Bool().Draw(t, "fails") {
			in.Outcome.Failure = genFailure(3).Draw(t, "failure")
		} else {
			in.Outcome.Value = genBytes(t)
		}
		w := &Encoder{}
		w.IDOp(OpDue, in.ID) // something before it
		w.Outcome(OpOutcome, in)
		in.Flags = FlagOperator | FlagKept
		asked := engine.Position(rapid.Uint64().Draw(t, "asked"))
		w.Patch(asked, in.Flags)
		d := Decoder{Rest: w.Buf}
		d.Next()
		d.Next()
		var x OutcomeOp
		if err := x.Decode(d.Body); err != nil || d.Field != OpOutcome {
			t.Fatal(err, d.Field)
		}
		if x.Asked != asked || !reflect.DeepEqual(x.Ending, *in) {
			t.Fatalf("read %+v, written %+v", x.Ending, *in)
		}
	})
}
