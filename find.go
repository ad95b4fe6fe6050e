package pawl

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	Ref    Ref[A]            `json:"ref"`
	Value  json.RawMessage   `json:"value"`           // of the field that was searched
	Next   string            `json:"next"`            // for [Page]; safe in a URL
	Fields []json.RawMessage `json:"fields,omitzero"` // those that [Fields] names, in that order; null for one that is not set
}

// Scan decodes the fields that [Fields] has named into the variables to which some pointers point, in the same order. A
// field that is not set gives the zero value. The error is [ErrBadPayload].
func (f Found[A]) Scan(into ...any) error {
	if len(into) != len(f.Fields) {
		return misuse.New(ErrBadPayload, fmt.Errorf("the search has returned %d fields, and Scan has got %d pointers: pass one for each name in pawl.Fields", len(f.Fields), len(into)))
	}
	for i, p := range into {
		v := reflect.ValueOf(p)
		if v.Kind() != reflect.Pointer || v.IsNil() {
			return misuse.New(ErrBadPayload, fmt.Errorf("argument %d of Scan is %T: pass the address of a variable", i+1, p))
		}
		if v.Elem().SetZero(); string(f.Fields[i]) == "null" {
			continue
		}
		if err := exactjson.Unmarshal(f.Fields[i], p); err != nil {
			return valuecodec.BadPayload("decode", fmt.Sprintf("field %d of %v", i+1, f.Ref), v.Elem().Interface(), err)
		}
	}
	return nil
}

// Range makes [Find] match the values v with From <= v < To. A bound that is nil, or a nil pointer, does not limit.
type Range struct{ From, To any }

// FindOption is an option of [Find]. [Count] takes only [Where].
type FindOption struct {
	cursor     string
	where      *condition
	descending bool
	fields     *[]string
}

// Page makes [Find] continue after an actor that an earlier search returned, in any process. Pass that actor's
// [Found].Next, or "" to start with the first actor. If you also reverse the direction, you get the actors before it.
func Page(next string) FindOption { return FindOption{cursor: next} }

// Where makes [Find] or [Count] match only the actors whose durable field has a value. A search has one Where for each
// condition of an [Index], and one for each of its fields before the one that is searched.
func Where(field string, value any) FindOption { return FindOption{where: &condition{field, value}} }

// Descending reverses the order of [Find].
func Descending() FindOption { return FindOption{descending: true} }

// Fields makes [Find] return up to 32 durable fields of each actor, for [Found.Scan]. A name is the stored name of any
// [Value], with or without an index. The values are of the same snapshot as their page. They are read as they are
// stored: no actor is loaded, and no [Convert] runs.
func Fields(names ...string) FindOption { return FindOption{fields: &names} }

// Find iterates over the actors of type A whose durable field equals value, or lies in a [Range]. The argument field is
// the stored name of the field, which needs an [Index], or index in its tag:
//
//	status pawl.Value[string] `pawl:"status,index"`
//
//	for order, err := range pawl.Find[*Order](ctx, "status", "waiting") {
//
// With pawl.Index("seller", "ends").Where("status", "open"), this finds a seller's open auctions, the latest end first:
//
//	pawl.Find[*Auction](ctx, "ends", pawl.Range{},
//		pawl.Where("seller", "ann"), pawl.Where("status", "open"), pawl.Descending(), pawl.Fields("title", "price"))
//
// The actors are sorted by the field, by the later fields of the index, and then by id. An actor that has set no field of the
// index is not found, and a method does not find its own unrecorded writes. A workflow calls Find in an action.
//
// Find reads pages of 100 actors, each from a snapshot of the committed state. So an actor whose value changes between
// two pages may appear twice or not at all.
//
// An error ends the iteration: [ErrNotFound] if no index fits the search, [ErrUnavailable] while a new index is still
// being built, or [ErrBadPayload] for a value that cannot be compared with the stored ones, such as a string as a bound
// of numbers.
func Find[A any](ctx context.Context, field string, value any, opts ...FindOption) iter.Seq2[Found[A], error] {
	return Type[A](scan.TypeName(reflect.TypeFor[A]())).Find(ctx, field, value, opts...)
}

// Count returns how many actors of type A have each value of an indexed field (see [Find]). A key of the map is the
// string itself, or the JSON of any other value.
//
// The cost depends on the number of different values, not of actors. Up to 1,000 values come from one snapshot. The
// errors are those of [Find].
func Count[A any](ctx context.Context, field string, where ...FindOption) (map[string]int, error) {
	return Type[A](scan.TypeName(reflect.TypeFor[A]())).Count(ctx, field, where...)
}

// Find is [Find] for the actors of this type.
func (k Type[A]) Find(ctx context.Context, field string, value any, opts ...FindOption) iter.Seq2[Found[A], error] {
	return func(yield func(Found[A], error) bool) {
		s, invalid := searchFor(value, opts)
		o, err := searchOrigin(ctx)
		if err = cmp.Or(err, invalid); err != nil {
			yield(Found[A]{}, err)
			return
		}
		s.Type, s.Index, s.Limit = string(k), field, 100
		for h, err := range s.All(ctx, o.comp) {
			found := Found[A]{Ref: k.Actor(h.ID), Value: h.Value, Next: h.Cursor}
			for _, value := range h.Fields {
				if len(value) == 0 {
					value = []byte("null")
				}
				found.Fields = append(found.Fields, bytes.Clone(value)) // the engine may still have it
			}
			if !yield(found, err) {
				return
			}
		}
	}
}

// Count is [Count] for the actors of this type.
func (k Type[A]) Count(ctx context.Context, field string, where ...FindOption) (map[string]int, error) {
	s, invalid := searchFor(Range{}, where)
	if s.Cursor != "" || s.Descending || s.Fields != nil {
		invalid = misuse.New(ErrBadPayload, errors.New("a count takes no option but Where: remove the others"))
	}
	o, err := searchOrigin(ctx)
	if err = cmp.Or(err, invalid); err != nil {
		return nil, err
	}
	s.Type, s.Index, s.Count = string(k), field, true
	counts := map[string]int{}
	for h, err := range s.All(ctx, o.comp) {
		if err != nil {
			return nil, err
		}
		text := string(h.Value)
		_ = json.Unmarshal(h.Value, &text) // changes nothing unless it is a string
		counts[text] += h.Count
	}
	return counts, nil
}

// searchOrigin is originOfQuery for a search.
func searchOrigin(ctx context.Context) (origin, error) {
	return originOfQuery(ctx, "a workflow cannot search with Find or Count, because the result could change in a replay: search in an action")
}

// searchFor returns the search for a value or a Range.
func searchFor(value any, opts []FindOption) (s engine.Search, err error) {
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
	for _, opt := range opts {
		switch {
		case opt.where != nil:
			s.Where = append(s.Where, engine.Equality{Column: opt.where.field, Value: encoded(opt.where.value)})
		case opt.fields != nil:
			s.Fields = append(s.Fields, *opt.fields...)
		case opt.descending:
			s.Descending = true
		default:
			s.Cursor = opt.cursor
		}
	}
	return s, err
}
