package ledger

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Parcels keeps the messages to other shards until those have confirmed them. flow.Shard has their numbers.
type Parcels struct{ set, create setter }

func parcelKey(to int, number uint64) string { return numberKey(uint64(to)) + numberKey(number) }

// Add stores the body of a parcel.
func (p *Parcels) Add(to int, number uint64, body []byte) {
	p.create(mapParcels, parcelKey(to, number), body)
}

// Remove undoes Add.
func (p *Parcels) Remove(to int, number uint64) { p.set(mapParcels, parcelKey(to, number), nil) }

// Parcel returns the body of a parcel, which must exist.
func (r Reader) Parcel(to int, number uint64) ([]byte, error) {
	body, err := r.state.Lookup(mapParcels, parcelKey(to, number))
	if body == nil {
		return nil, fmt.Errorf("read parcel %d to shard %d: %w", number, to, cmp.Or(err, record.ErrBad))
	}
	return body, nil
}

// IsLeftOutOfCopies reports whether a map belongs to one log, and so to no backup. A backup waits until all parcels are confirmed.
// It has the chunks in records of their own.
func IsLeftOutOfCopies(a engine.Actor, field string) bool {
	return HoldsErasures(a, field) || a == Actor && (field == mapParcels || IsOfChunks(field))
}
