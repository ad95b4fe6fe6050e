package record

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// resultOp returns the body of the op result for a value.
func resultOp(prepared, value []byte) (body []byte) {
	w := NewEncoder()
	defer w.Free()
	w.UseCompressed(compressed.Of(prepared, false))
	w.Progress(OpResult, &ProgressOp{Invocation: engine.ID{Hi: 1}, Name: "fetch", Out: engine.Outcome{Value: value}, Attempts: 2})
	for d := (Decoder{Rest: w.Whole()}); d.Next(); {
		body = d.Body
	}
	return body
}

func TestOnlyTheCompressedSliceGetsItsFrame(t *testing.T) {
	text, noise := bytes.Repeat([]byte("text "), 1000), make([]byte, 5000)
	rand.NewChaCha8([32]byte{}).Read(noise)
	for name, c := range map[string]struct {
		compressed, value []byte
		shrinks           bool
	}{"text": {text, text, true}, "noise": {noise, noise, false}, "a part": {text, text[:4000], false}, "another value": {text, bytes.ToUpper(text), false}} {
		body := resultOp(c.compressed, c.value)
		if x, err := DecodeProgress(body); err != nil || !bytes.Equal(x.Out.Value, c.value) {
			t.Errorf("%s does not come back: %v", name, err)
		}
		if (len(body) < len(c.value)) != c.shrinks {
			t.Errorf("%s takes %d bytes", name, len(body))
		}
		if x, err := DecodeProgress(WithoutValue(body)); err != nil || x.Out.Value != nil || x.Omitted != len(c.value) || x.Attempts != 2 {
			t.Errorf("%s without its value is %+v: %v", name, x, err)
		}
	}
}

func FuzzCompressedResult(f *testing.F) {
	text := bytes.Repeat([]byte("text "), 300)
	body := resultOp(text, text)
	f.Add(body)
	f.Fuzz(func(t *testing.T, b []byte) {
		WithoutValue(b)
		x, err := DecodeProgress(b)
		if err != nil {
			return
		}
		var w Encoder
		w.ProgressBody(x)
		if again, err := DecodeProgress(w.Buf); err != nil || !bytes.Equal(again.Out.Value, x.Out.Value) {
			t.Errorf("the value changes when it is written again: %v", err)
		}
	})
}
