package lines

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

func textOf(size int) string { return `"` + strings.Repeat("<", size-2) + `"` }

func TestValueThatLooksLikeAReferenceIsAValue(t *testing.T) {
	inWorld(t, func(w *world) {
		a, reference := w.connectReader(), string(large.Describe([]byte(textOf(large.From))).Encode())
		call := w.call("a", "m", "")
		fmt.Fprintf(a, `{"op":"end","run":%d,"value":%q}`+"\n", a.gets("run").Run, reference)
		if o, err := call.Outcome(w.Context()); err != nil || string(o.Value) != `"`+reference+`"` {
			w.Errorf("%+v, %v", o, err)
		}
		fmt.Fprintf(a, `{"op":"call","n":1,"to":["A","a"],"method":"m","input":%s}`+"\n", reference)
		a.gets("bye")
	})
}

func TestPagesHaveLargeValues(t *testing.T) {
	inWorld(t, func(w *world) {
		a, sizes := w.connectReader(), []int{3 << 20, 3 << 20, 33 << 20}
		for i, size := range sizes {
			w.startLater(fmt.Sprint(i), textOf(size))
		}
		var got []int
		for page := (struct {
			Runs []listedRun
			Next string
		}{}); got == nil || page.Next != ""; {
			answer := a.asks(fmt.Sprintf(`"op":"operate","name":"page","input":{"workflow":"W","values":true,"cursor":%q}`, page.Next))
			if page.Next = ""; json.Unmarshal(answer.Value, &page) != nil || len(page.Runs) == 0 || len(page.Runs) == len(sizes) {
				w.Fatalf("a page has %d runs: %+v", len(page.Runs), answer.Error)
			}
			for _, run := range page.Runs {
				m, err := Decode([]byte(run.Values))
				if err != nil {
					w.Fatal(run.Unreadable)
				}
				got = append(got, len(m.Input))
			}
		}
		if slices.Sort(got); !slices.Equal(got, sizes) {
			w.Errorf("the inputs have %v bytes", got)
		}
	})
}

func TestScanEndsAfterItsBytes(t *testing.T) {
	inWorld(t, func(w *world) {
		a, value := w.connectReader(), textOf(large.Inspected+1)
		w.call("a", "m", "")
		first := a.gets("run")
		for _, key := range []string{"1", "2", "3"} {
			fmt.Fprintf(a, `{"op":"put","run":%d,"map":"m","key":%q,"value":%s}`+"\n", first.Run, key, value)
		}
		a.ends(first)
		w.call("a", "m", "")
		second := a.gets("run")
		for members, want := range map[string]int{`"bytes":1`: 1, `"bytes":5000000,"numbers":true`: 2, `"bytes":9000000`: 3, `"key":""`: 3} {
			answer := a.asks(fmt.Sprintf(`"op":"scan","run":%d,"map":"m","limit":10,%s`, second.Run, members))
			var found [][]json.RawMessage
			if json.Unmarshal(answer.Value, &found); len(found) != want || answer.More != (want < 3) || string(found[0][1]) != value {
				w.Errorf("with %s: %d entries, more: %t, %+v", members, len(found), answer.More, answer.Error)
			}
		}
	})
}

func TestSlowTransferIsNoSilence(t *testing.T) {
	inWorld(t, func(w *world) {
		const silence, size = 10 * time.Second, 6 << 20
		pause := func() { <-time.After(silence / 4) }
		a := w.connect(silence, hello)
		a.in.Scan()
		call := w.call("a", "m", textOf(size))
		for range size >> 20 {
			pause()
			if _, err := io.CopyN(io.Discard, a, 1<<20); err != nil {
				w.Fatal(err)
			}
		}
		go io.Copy(io.Discard, a)
		for piece := range slices.Chunk([]byte(`{"op":"end","run":2,"value":`+textOf(size)+"}\n"), 1<<20) {
			pause()
			if _, err := a.Write(piece); err != nil {
				w.Fatal(err)
			}
		}
		if o, err := call.Outcome(w.Context()); err != nil || len(o.Value) != size {
			w.Error(err)
		}
	})
}

// The values share their memory, so the test needs little of it.
func TestNoMessageExceedsALine(t *testing.T) {
	t.Parallel()
	value := make([]byte, large.Limit)
	wait := &Message{Op: "done", N: 7, Now: 9}
	for n := 1; n <= 4; n++ {
		wait.Answers = append(wait.Answers, Answered{Value: value})
		got := wait.orRefusal()
		if isRefused := got.Error != nil && got.Error.Code == string(engine.ErrTooLarge); isRefused != (n == 4) || isRefused == (got.Answers != nil) || got.N != 7 || got.Now != 9 {
			t.Errorf("with %d answers: %+v", n, got.Error)
		}
	}

	i := &instance{}
	put := func(field string, value []byte) error {
		i.mu.fields = []engine.Write{{Key: engine.Key{Field: field}, Value: value}}
		_, err := i.Writes(nil)
		if err == nil {
			i.Recorded()
		}
		return err
	}
	for n, step := range []struct {
		field string
		value []byte
		want  engine.Code
	}{{"a", value, ""}, {"b", value, ""}, {"a", value, ""}, {"c", value, engine.ErrTooLarge}, {"a", value[:1], ""}, {"c", value, ""}} {
		if err := put(step.field, step.value); engine.CodeOf(err) != step.want {
			t.Errorf("write %d: %v", n, err)
		}
	}
}
