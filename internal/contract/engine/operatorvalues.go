package engine

import (
	"context"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// An operator's values are stored apart before they travel, as those of a worker are.

// ValueApart returns a value that is shorter than from as it is, and otherwise a reference to the value in a place. It keeps the chunks
// of a value that is a reference already.
func ValueApart(ctx context.Context, p large.Place, value []byte, from int) ([]byte, error) {
	switch {
	case large.Is(value):
		return value, p.KeepChunks(ctx, large.ChunksIn(value))
	case len(value) < from:
		return value, nil
	}
	if err := CheckSize("the value", len(value), large.Limit); err != nil {
		return nil, err
	}
	r, err := large.Store(ctx, p, value)
	return r.Encode(), err
}

// Apart returns a copy of an outcome, which may be nil, whose value has passed ValueApart.
func (o *Outcome) Apart(ctx context.Context, p large.Place) (_ *Outcome, err error) {
	if o == nil {
		return nil, nil
	}
	apart := *o
	apart.Value, err = ValueApart(ctx, p, o.Value, large.From)
	return &apart, err
}

// Apart is Outcome.Apart for all outcomes of a settlement.
func (s Settlement) Apart(ctx context.Context, p large.Place) (_ Settlement, err error) {
	s.Outcome, err = s.Outcome.Apart(ctx, p)
	s.More = slices.Clone(s.More)
	for i := 0; i < len(s.More) && err == nil; i++ {
		s.More[i], err = s.More[i].Apart(ctx, p)
	}
	return s, err
}

// WritesApart is Outcome.Apart for writes, whose values stay in the record up to large.Inspected.
func WritesApart(ctx context.Context, p large.Place, writes []Write) (_ []Write, err error) {
	writes = slices.Clone(writes)
	for i := 0; i < len(writes) && err == nil; i++ {
		writes[i].Value, err = ValueApart(ctx, p, writes[i].Value, large.Inspected+1)
	}
	return writes, err
}
