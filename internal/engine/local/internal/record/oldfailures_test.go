package record

import (
	"encoding/json"
	"reflect"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// oldFailure is a failure as format 47 has it, in a record and in JSON.
type oldFailure struct {
	Kind                      engine.FailureKind
	Code, Message, Invocation string
	Detail                    []byte
	Causes                    []oldFailure
}

func (f oldFailure) body() []byte {
	b := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), uint64(f.Kind))
	add := func(n protowire.Number, value []byte) {
		if len(value) > 0 {
			b = protowire.AppendBytes(protowire.AppendTag(b, n, protowire.BytesType), value)
		}
	}
	add(2, []byte(f.Code))
	add(3, []byte(f.Message))
	add(4, f.Detail)
	add(5, []byte(f.Invocation))
	for _, c := range f.Causes {
		add(8, c.body())
	}
	return b
}

func decoded(t *testing.T, body []byte, inJSON any) []*engine.Failure {
	t.Helper()
	fromRecord, err := DecodeFailure(body, 0)
	text, _ := json.Marshal(inJSON)
	fromJSON := new(engine.Failure)
	if jsonErr := json.Unmarshal(text, fromJSON); err != nil || jsonErr != nil {
		t.Fatal(err, jsonErr)
	}
	return []*engine.Failure{fromRecord, fromJSON}
}

func TestOldFailuresGetTheirFacts(t *testing.T) {
	const pawl = engine.FailurePawl
	spent, undeclared := oldFailure{Message: "the attempts are used up"}, oldFailure{Message: "an error that the program has not declared"}
	for name, c := range map[string]struct {
		old  oldFailure
		want engine.Failure
	}{
		"nested": {
			oldFailure{Message: "ship", Causes: []oldFailure{{Message: `give up the action "a"`, Causes: []oldFailure{{Message: "503"}, spent, undeclared}}}},
			engine.Failure{Message: "ship", Causes: []*engine.Failure{{
				Message: `give up the action "a"`, Reason: engine.ReasonActionGivenUp, Flags: engine.FlagSpent | engine.FlagUndeclared,
				Causes: []*engine.Failure{{Message: "503"}},
			}}},
		},
		"an error of the application with such a text": {
			oldFailure{Causes: []oldFailure{{Message: spent.Message, Detail: []byte("null")}}},
			engine.Failure{Causes: []*engine.Failure{{Message: spent.Message, Detail: []byte("null")}}},
		},
		"the first cause of Pawl's error is a part of its text": {
			oldFailure{Kind: pawl, Code: "unavailable", Causes: []oldFailure{spent}},
			engine.Failure{Kind: pawl, Code: "unavailable", Flags: engine.FlagSpent, Causes: []*engine.Failure{{Message: spent.Message}}},
		},
		"an undone step": {
			oldFailure{Kind: pawl, Code: "canceled", Message: "it was undone"},
			engine.Failure{Kind: pawl, Code: "canceled", Message: "it was undone", Reason: engine.ReasonUndone},
		},
		"a cancel with that text": {
			oldFailure{Kind: pawl, Code: "canceled", Message: "it was undone", Invocation: "i"},
			engine.Failure{Kind: pawl, Code: "canceled", Message: "it was undone", Invocation: "i"},
		},
	} {
		for _, got := range decoded(t, c.old.body(), c.old) {
			if !reflect.DeepEqual(*got, c.want) {
				t.Errorf("%s: got %+v, want %+v", name, *got, c.want)
			}
		}
	}
}

func TestNoMessageOfANewFailureIsAFact(t *testing.T) {
	for _, f := range []*engine.Failure{
		{Message: "give up the action now", Causes: []*engine.Failure{{Message: "the attempts are used up"}}},
		{Message: "any text", Flags: engine.FlagSpent | engine.FlagMayNeedResume, Reason: engine.ReasonSkipped},
	} {
		var w Encoder
		w.Failure(1, f)
		d := Decoder{Rest: w.Buf}
		d.Next()
		for _, got := range decoded(t, d.Body, f) {
			if !reflect.DeepEqual(got, f) {
				t.Errorf("got %+v, want %+v", *got, *f)
			}
		}
	}
}

func TestAShortenedFailureKeepsItsFlags(t *testing.T) {
	f := &engine.Failure{Message: string(make([]byte, 4096))}
	for range 100 {
		f = f.Because(&engine.Failure{Message: "a registered error"})
	}
	if !engine.FlagUndeclared.IsOn(engine.FlagUndeclared.Put(f).Shortened(1024)) {
		t.Error("the flag is lost, so a run would fail where it has to be parked")
	}
}
