package wire_test

import (
	"encoding/hex"
	"errors"
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// fill sets every exported field to a value of its own, through at most depth pointers and slices.
func fill(v reflect.Value, depth int, n *int) {
	*n++
	switch kind := v.Kind(); {
	case !v.CanSet():
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(int64(*n), 7)))
	case v.CanInt():
		v.SetInt(-int64(*n%100 + 1))
	case v.CanUint():
		v.SetUint(uint64(*n%255 + 1))
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString(strconv.Itoa(*n))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, depth, n)
		}
	case depth == 0:
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), depth-1, n)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0), depth-1, n)
		fill(v.Index(1), depth-1, n)
	}
}

func TestEveryFieldCrosses(t *testing.T) {
	for _, typ := range []reflect.Type{reflect.TypeFor[wire.Call](), reflect.TypeFor[wire.Reply](), reflect.TypeFor[wire.Event](), reflect.TypeFor[wire.Listing]()} {
		sent, got := reflect.New(typ), reflect.New(typ).Interface()
		fill(sent.Elem(), 5, new(int))
		b, err := wire.Encode(sent.Interface())
		if err = errors.Join(err, wire.Decode(b, got)); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(sent.Interface(), got, cmpopts.IgnoreFields(engine.Effects{}, "Began", "Started", "FoundToken"), cmpopts.IgnoreFields(engine.Result{}, "Compressed"), cmpopts.IgnoreUnexported(engine.Source{})); diff != "" {
			t.Errorf("%v has changed on its way; list new fields in fields.go:\n%s", typ, diff)
		}
	}
}

func TestBodies(t *testing.T) {
	const golden = "0802" + "23" + "0b080110020c" + "130a017814" + "1809" + "24"
	want := &wire.Event{Op: wire.EventRespond, Response: &engine.Response{ID: engine.ID{Hi: 1, Lo: 2}, Outcome: &engine.Outcome{Value: []byte("x")}, At: 9}}
	if b, err := wire.Encode(want); err != nil || hex.EncodeToString(b) != golden {
		t.Errorf("the body is %x, %v; want %s", b, err, golden)
	}
	open := golden[:len(golden)-2]
	for _, c := range []struct {
		name, body string
		err        error
	}{
		{"as it is written", golden, nil},
		{"with fields of a later version", open + "7801" + "24" + "fb070801fc07", nil},
		{"a nested message without an end", open, wire.ErrMalformed},
		{"the end of another message", open + "2c", wire.ErrMalformed},
		{"an end without a beginning", golden + "24", wire.ErrMalformed},
		{"a tag without a value", golden + "40", wire.ErrMalformed},
		{"a length beyond the body", golden + "4a0578", wire.ErrMalformed},
	} {
		b, _ := hex.DecodeString(c.body)
		got := &wire.Event{}
		if err := wire.Decode(b, got); !errors.Is(err, c.err) || err == nil && !cmp.Equal(want, got) {
			t.Errorf("%s: %+v, %v", c.name, got, err)
		}
	}
}
