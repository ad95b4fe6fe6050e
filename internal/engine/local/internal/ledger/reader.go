package ledger

import (
	"cmp"
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
)

// State reads the maps of [Actor].
type State interface {
	// Lookup returns the value of an entry, or nil.
	Lookup(field, key string) ([]byte, error)
	// Head is Lookup, but may return an ended run as HeadOfEndedRun does.
	Head(field, key string) ([]byte, error)
	// Scan returns up to limit entries with keys from one key on and below another. An empty end means no end. Its values are those of Head.
	Scan(field, from, end string, limit int) ([]engine.Field, error)
}

// Reader reads the ledger. It is safe for concurrent use, and must not be used with the engine's mutex held.
// Its iterators read in pages, and end after an error.
type Reader struct{ state State }

// NewReader returns a reader of a state.
func NewReader(s State) Reader { return Reader{s} }

// The sizes of the pages that iterators read, in entries.
const (
	smallPage = 32  // for maps whose readers mostly need only the first entries
	largePage = 256 // for maps that are read to their end
)

// PageBytes is the size of the values after which a page for an operator ends.
const PageBytes = 4 << 20

// scan reads up to limit entries that have a prefix, from a whole key on.
func (r Reader) scan(field, prefix, from string, limit int) ([]engine.Field, error) {
	from, end := max(prefix, from), ""
	if prefix != "" {
		end = string(keys.After([]byte(prefix)))
	}
	if end != "" && from >= end {
		return nil, nil
	}
	return r.state.Scan(field, from, end, limit)
}

// each yields the decoded entries that have a prefix, from a whole key on.
func each[T any](ctx context.Context, r Reader, field, prefix, from string, page int, decode func(engine.Field) (T, error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for next := from; ; {
			fields, err := r.scan(field, prefix, next, page)
			if err = cmp.Or(err, ctx.Err()); err != nil {
				var none T
				yield(none, err)
				return
			}
			for _, c := range fields {
				x, err := decode(c)
				if !yield(x, err) || err != nil {
					return
				}
				next = c.Entry + "\x00"
			}
			if len(fields) < page {
				return
			}
		}
	}
}

// valueID decodes an entry whose value is an id.
func valueID(c engine.Field) (engine.ID, error) { return firstID(string(c.Value)), nil }

// valueBytes returns the value of an entry as it is.
func valueBytes(c engine.Field) ([]byte, error) { return c.Value, nil }
