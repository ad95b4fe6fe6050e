package replay

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// reversing writes a nonce and the reversed value. It is deterministic if the nonce stays.
type reversing struct{ nonce, stride int }

func (c *reversing) encode(b []byte) []byte {
	c.nonce += c.stride
	b = slices.Clone(b)
	slices.Reverse(b)
	return fmt.Appendf(nil, "\xff%d:%s", c.nonce, b)
}

func (*reversing) decode(b []byte) []byte {
	_, b, _ = bytes.Cut(slices.Clone(b), []byte(":"))
	slices.Reverse(b)
	return b
}

// attempts plays one attempt for each script. "old" is code that compares bytes, as release 0.8 does, and the other words are inputs.
// It returns the unique names of the steps in the last attempt, or the conflict.
func attempts(c *reversing, scripts ...string) (got string) {
	pages := map[engine.ID]*engine.Outcome{}
	for _, script := range scripts {
		codec := &Codec{Decode: c.decode, Seal: c.encode, Open: c.decode}
		script, isOld := strings.CutPrefix(script, "old ")
		if got = ""; isOld {
			codec = nil
		}
		r, _ := Load(func(id engine.ID) *engine.Outcome { return pages[id] })
		r.DecodeRecords(codec)
		for value := range strings.FieldsSeq(script) {
			s, err := r.Begin(Delegate, "pay", Input{}.With(c.encode([]byte(value))).To("1").Decoded(codec, true))
			if err != nil {
				return err.Error()
			}
			got += s.Unique + " "
		}
		if err := r.Finish(); err != nil {
			return err.Error()
		}
		if page, ok := r.CutPage(); ok {
			pages[page.ID] = &page.Outcome
		}
	}
	return got
}

func TestDecodedInputsFindTheirRecords(t *testing.T) {
	for _, c := range []struct {
		stride  int
		scripts []string
		want    string
	}{
		{1, []string{"1 2", "2 1 3", "3 2 1"}, "pay#3 pay#2 pay "},
		{1, []string{`{"a":1}`, `{"b":0,"a":1}`, `{"a":1}`, `{"b":0,"a":1}`}, "pay "},
		{1, []string{`{"a":1}`, `{"a":2}`}, "(the field a differs)"},
		{0, []string{"old 1 2", "1 2 1", "old 1 2 1 1", "1 1 1 2"}, "pay pay#3 pay#4 pay#2 "},
		{0, []string{"1 2", "old 2 1"}, "pay#2 pay "},
		{0, []string{"old 1", "2"}, "has a different input"},
	} {
		if got := attempts(&reversing{stride: c.stride}, c.scripts...); !strings.Contains(got, c.want) {
			t.Errorf("%q gives %q, want %q", c.scripts, got, c.want)
		}
	}
}

func TestNoMessageHasAValue(t *testing.T) {
	const secret = `{"ann@example.com":"ann"}`
	for reason := range noDifference {
		step := &Step{Kind: Call, Input: Input{}.With([]byte(secret)), subject: []byte(secret)}
		c := &Conflict{Step: step, Reason: reason, Input: step.Input, place: differenceOf([]byte(secret), []byte("{}"), nil).place()}
		f := Parking(c)
		if strings.Contains(f.Message+c.Summary(), "ann") || ValuesIn(f.Detail) != c.Values() || c.Values() != "" && !strings.Contains(c.Values(), secret) {
			t.Errorf("the reason %d has the message %q and the detail %s", reason, f.Message, f.Detail)
		}
	}
}
