package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Found is an actor that [Find] has found.
type Found[A any] struct {
	Ref   Ref[A]          `json:"ref"`
	Value json.RawMessage `json:"value"` // of the indexed field
	Next  string          `json:"next"`  // for [Page]; safe in a URL
}

// Range makes [Find] match the values v with From <= v < To. A bound that is nil, or a nil pointer, does not limit.
type Range struct{ From, To any }

// FindOption is an option of [Find].
type FindOption struct{ cursor string }

// Page makes [Find] continue after an actor that an earlier search returned, in any process. Pass that actor's
// [Found].Next, or "" to start with the first actor.
func Page(next string) FindOption { return FindOption{next} }

// Find iterates over the actors of type A whose indexed field equals value, or lies in a [Range]. The argument durable field is
// the stored name of the field. The field must be a [Value] of a string, a number, a bool or a time, with index in its
// tag:
//
//	status pawl.Value[string] `pawl:"status,index"`
//
//	for order, err := range pawl.Find[*Order](ctx, "status", "waiting") {
//
// The actors are sorted by value and then by id. An actor that never set the field is not found, and a method does not
// find its own unrecorded writes. A workflow cannot call Find.
//
// Find reads pages of 100 actors, each from a snapshot of the committed state. So an actor whose value changes between
// two pages may appear twice or not at all.
//
// An error ends the iteration: [ErrNotFound] if the field has no index, or [ErrUnavailable] while a new index is still
// being built.
func Find[A any](ctx context.Context, field string, value any, opts ...FindOption) iter.Seq2[Found[A], error] {
	return Type[A](scan.TypeName(reflect.TypeFor[A]())).Find(ctx, field, value, opts...)
}

// Count returns how many actors of type A have each value of an indexed field (see [Find]). A key of the map is the
// string itself, or the JSON of any other value.
//
// The cost depends on the number of different values, not of actors. Up to 1,000 values come from one snapshot. The
// errors are those of [Find].
func Count[A any](ctx context.Context, field string) (map[string]int, error) {
	return Type[A](scan.TypeName(reflect.TypeFor[A]())).Count(ctx, field)
}

// Find is [Find] for the actors of this type.
func (k Type[A]) Find(ctx context.Context, field string, value any, opts ...FindOption) iter.Seq2[Found[A], error] {
	return func(yield func(Found[A], error) bool) {
		s, invalid := searchFor(value)
		o, err := searchOrigin(ctx)
		if err = cmp.Or(err, invalid); err != nil {
			yield(Found[A]{}, err)
			return
		}
		s.Type, s.Index, s.Limit = string(k), field, 100
		for _, opt := range opts {
			s.Cursor = opt.cursor
		}
		for h, err := range s.All(ctx, o.comp.Session().Operator()) {
			if !yield(Found[A]{k.Actor(h.ID), h.Value, h.Cursor}, err) {
				return
			}
		}
	}
}

// Count is [Count] for the actors of this type.
func (k Type[A]) Count(ctx context.Context, field string) (map[string]int, error) {
	o, err := searchOrigin(ctx)
	if err != nil {
		return nil, err
	}
	counts, s := map[string]int{}, engine.Search{Type: string(k), Index: field, Count: true}
	for h, err := range s.All(ctx, o.comp.Session().Operator()) {
		if err != nil {
			return nil, err
		}
		text := string(h.Value)
		_ = json.Unmarshal(h.Value, &text) // changes nothing unless it is a string
		counts[text] += h.Count
	}
	return counts, nil
}

// searchOrigin is originOf for a search.
func searchOrigin(ctx context.Context) (origin, error) {
	o, err := originOf(ctx)
	if err == nil && o.run() != nil {
		err = misuse.New(ErrBadMethod, errors.New("a workflow cannot search with Find or Count, because the result could change in a replay: "+
			"search in a method of an actor, and call that method"))
	}
	return o, err
}

// searchFor returns the search for a value or a Range.
func searchFor(value any) (s engine.Search, err error) {
	encoded := func(v any) []byte {
		b, cause := exactjson.Marshal(v, exactjson.PlainJSON)
		if cause != nil {
			err = valuecodec.BadPayload("encode", "value", v, cause)
		}
		return b
	}
	bound := func(v any) []byte {
		if b := encoded(v); string(b) != "null" { // as that of a nil pointer is
			return b
		}
		return nil
	}
	if r, isRange := value.(Range); isRange {
		s.From, s.Below = bound(r.From), bound(r.To)
	} else {
		s.Value = encoded(value)
	}
	return s, err
}

// addIndex declares the index of a durable field.
func (r *registration) addIndex(s *scan.Field, contents reflect.Type) {
	switch {
	case s.InMap || !isScalar(contents):
		r.mistake("field %s: an index needs a pawl.Value of a string, a number, a bool or a time", s.Path)
	case r.t.state.Codec.ContentType() != exactjson.Codec{}.ContentType():
		r.mistake("field %s: an index needs state in JSON, not %s", s.Path, r.t.state.Codec.ContentType())
	case len(r.t.rt.Indexes) == engine.IndexLimit:
		r.mistake("field %s: a type has at most %d indexes", s.Path, engine.IndexLimit)
	default:
		r.t.rt.Indexes = append(r.t.rt.Indexes, engine.Index{Name: s.Name, Fields: append([]string{s.Name}, s.Was...)})
	}
}

// isScalar reports whether the JSON of a type is neither an object nor an array.
func isScalar(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	_, text := reflect.PointerTo(t).MethodByName("MarshalText")
	return text || t.Kind() == reflect.String || t.Kind() >= reflect.Bool && t.Kind() <= reflect.Float64
}
