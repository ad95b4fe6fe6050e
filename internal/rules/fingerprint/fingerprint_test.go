package fingerprint

import (
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

var wallet = engine.Actor{Type: "Wallet", ID: "ann"}

func deposit(input string) *engine.Request {
	return &engine.Request{Frame: engine.Frame{Actor: wallet}, Method: "Deposit", Payload: []byte(input)}
}

func TestOnlyValuesCount(t *testing.T) {
	first := Of(deposit(`{"Cents":500,"To":{"Bank":"b"}}`))
	for input, want := range map[string]bool{
		`{"Cents":500,"To":{"Bank":"b"}}`:                                      true,
		`{"To": {"Bank": "b"}, "Cents": 500}`:                                  true,
		`{"Cents":500,"To":{"Bank":"b","Branch":0},"Currency":"","Tags":null}`: true,
		`{"Cents":500,"To":{"Bank":"b"},"Currency":"JPY"}`:                     false,
		`{"Cents":501,"To":{"Bank":"b"}}`:                                      false,
		`{"Cents":500}`:                                                        false,
		`not JSON`:                                                             false,
	} {
		r := deposit(input)
		if Repeats(r, Of(r), first) != want || Differ(Of(r), first) == want {
			t.Errorf("%s is the same request: %v, want %v", input, !want, want)
		}
	}
	withdrawal := deposit(`1`)
	if withdrawal.Method = "Withdraw"; !Differ(Of(withdrawal), Of(deposit(`1`))) {
		t.Error("the method does not count")
	}
}

func TestTheKeysOfFormat47StillMatch(t *testing.T) {
	for input, stored := range map[string]uint64{`{"Cents":500}`: 0x052f6e4237ab24dd, `{"Cents":501}`: 0xdd4babd65a09aea0} {
		first, other := FromFormat47(stored), deposit(`{"Cents":1}`)
		for _, r := range []*engine.Request{deposit(input), deposit(string(args.WithMarks([]byte(input), "d")))} {
			if !Repeats(r, Of(r), first) {
				t.Errorf("%q does not repeat its first request", r.Payload)
			}
		}
		if Repeats(other, Of(other), first) {
			t.Errorf("another input repeats %s", input)
		}
		if Differ(Of(other), first) {
			t.Errorf("the run of %s is known to have another input, which may only have another empty field", input)
		}
	}
	if !slices.Contains(OfNewRun(wallet, []byte(`{"Cents":500}`)), 0x54510a23c66e20b9) {
		t.Error("the start of a new run does not find its key")
	}
}

func TestReferenceHasTheFingerprintOfItsInput(t *testing.T) {
	for _, size := range []int{large.From, large.Inspected} {
		text := strings.Repeat("x", size)
		input, extended := `{"text":"`+text+`"}`, `{"text":"`+text+`","note":""}`
		reference, isInspected := large.Describe([]byte(input)), len(input) <= large.Inspected
		if isInspected {
			reference.Digest = OfContent([]byte(input))
		}
		got := Of(deposit(string(reference.Encode())))
		if got != Of(deposit(input)) || got == Of(deposit(`{"text":"y`+text[1:]+`"}`)) || (got == Of(deposit(extended))) != isInspected {
			t.Errorf("the reference of %d bytes has a wrong fingerprint", len(input))
		}
	}
}
