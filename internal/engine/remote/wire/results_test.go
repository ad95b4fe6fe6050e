package wire

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var plainProgress = []*engine.Progress{
	{Results: []engine.Result{{}}},
	{Lazy: true, Results: []engine.Result{{ID: engine.ID{Hi: 1 << 63, Lo: 7}, Name: "\xff", Outcome: engine.Outcome{Value: []byte{}}, Ran: 5}}},
	{Results: []engine.Result{
		{Name: "charge", Outcome: engine.Outcome{Value: make([]byte, 1000)}},
		{Name: "ship", Next: time.Unix(1e9, 1).UTC(), Doubt: true},
		{Name: "pay", Doubt: true, KeyLife: -1},
		{Name: "book", Doubt: true, KeyLife: time.Hour, Lasts: true, Input: 7, Ended: time.Unix(5, 6).UTC()},
		{Name: "nap", Note: engine.NoteSleep},
	}},
	{Results: []engine.Result{{}}, Ask: &engine.Ask{}},
	{Results: []engine.Result{{Name: "charge"}}, Waits: true, Ask: &engine.Ask{
		ID: engine.ID{Hi: 1, Lo: 2}, Name: "paid", Invocation: engine.ID{Hi: 3, Lo: 4}, Actor: engine.Actor{Type: "order", ID: "7"}, Method: "run",
		Subject: []byte{}, Example: []byte("0"), Asked: time.Unix(1e9, 1).UTC(), Expires: time.Unix(2e9, 0).UTC(),
	}},
}

// Released servers read progress with the library.
func TestLibraryReadsPlainProgress(t *testing.T) {
	for _, want := range plainProgress {
		b := appendPlainProgress(nil, want)
		var byLibrary *engine.Progress
		err := decoding.Unmarshal(b, &byLibrary)
		direct, ok := readPlainProgress(b)
		if !isPlainProgress(want) || !ok || err != nil || !reflect.DeepEqual(direct, want) || !reflect.DeepEqual(byLibrary, want) {
			t.Errorf("%+v is read as %+v (%v), and by the library as %+v (%v)", want, direct, ok, byLibrary, err)
		}
	}
}

func TestOtherProgressIsNotPlain(t *testing.T) {
	for _, g := range []*engine.Progress{{}, {Results: []engine.Result{{Ran: -1}}}} {
		if isPlainProgress(g) {
			t.Errorf("the direct form would lose a part of %+v", g)
		}
	}
	g := &engine.Progress{Results: make([]engine.Result, 2), Ask: &engine.Ask{}}
	direct := []string{
		"Results", "Lazy", "ID", "Name", "Outcome", "Value", "Ran", "Next", "Doubt", "Note", "KeyLife", "Lasts", "Input", "Ended",
		"Ask", "Waits", "Invocation", "Actor", "Method", "Subject", "Example", "Asked", "Expires",
		"Compressed", // is in neither form: see Call.Frames
	}
	for _, part := range []any{g, g.Ask, &g.Results[1], &g.Results[1].Outcome} {
		for field, value := range reflect.ValueOf(part).Elem().Fields() {
			if slices.Contains(direct, field.Name) {
				continue
			}
			if setSomehow(value); isPlainProgress(g) {
				t.Errorf("the direct form would lose the field %s", field.Name)
			}
			value.SetZero()
		}
	}
}

// setSomehow gives v a value that is not zero.
func setSomehow(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(time.Unix(1, 0)))
		} else {
			setSomehow(v.Field(0))
		}
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	}
}

func FuzzPlainProgress(f *testing.F) {
	for _, g := range plainProgress {
		f.Add(appendPlainProgress(nil, g))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		direct, ok := readPlainProgress(b)
		var byLibrary *engine.Progress
		if ok && len(direct.Results) > 0 && decoding.Unmarshal(b, &byLibrary) == nil && !reflect.DeepEqual(direct, byLibrary) {
			t.Errorf("%x is read as %+v, and by the library as %+v", b, direct, byLibrary)
		}
	})
}
