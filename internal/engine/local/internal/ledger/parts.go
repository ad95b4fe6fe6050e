package ledger

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The row of a long run is a small head, which begins with a Series, and the parts of that series. Each suspension adds
// one part. The flow encodes both, and removes the parts (flow/rowparts.go).

// The fields of a row that belong to this package.
const (
	FieldSeries = 50
	// FieldPart is not stored: Series.Join adds the parts to a head that was read.
	FieldPart = 51
)

// PartsMap is the map of [Actor] that has the parts.
var PartsMap = engine.Key{Field: mapParts, InMap: true}

var errPartMissing = Unreadable("the store lacks a part of the record of a run: restore a backup")

// Series names the parts of one row. A run never uses the ID of a series again.
type Series struct {
	Run, ID engine.ID
	Count   int
}

// SeriesOf returns the series with which a row begins. It returns false for a row that is whole.
func SeriesOf(row []byte) (Series, bool) {
	d := record.Decoder{Rest: row}
	if !d.Next() || d.Field != FieldSeries || len(d.Body) != 2*idSize+4 {
		return Series{}, false
	}
	ids := record.UnpackIDs(d.Body)
	return Series{ids[0], ids[1], int(binary.BigEndian.Uint32(d.Body[2*idSize:]))}, true
}

// Head returns a row that has the series and some encoded fields.
func (s Series) Head(fields []byte) []byte {
	return append(record.PutString(nil, FieldSeries, s.Key(s.Count)), fields...)
}

// Key returns the key of a part, from 0.
func (s Series) Key(n int) string {
	return string(binary.BigEndian.AppendUint32(record.PackIDs([]engine.ID{s.Run, s.ID}), uint32(n)))
}

// Join returns a copy of a head with all parts of its series.
func (s Series) Join(head []byte, parts [][]byte) ([]byte, error) {
	if len(parts) != s.Count {
		return nil, errPartMissing
	}
	size := 0
	for _, part := range parts {
		size += len(part) + binary.MaxVarintLen64
	}
	row := slices.Grow(slices.Clip(head), size)
	for _, part := range parts {
		row = record.PutBytes(row, FieldPart, part)
	}
	return row, nil
}

// AddPart stores the next part of a series, which must not be empty, and returns the longer series.
func (s *Stored) AddPart(to Series, part []byte) Series {
	s.set(mapParts, to.Key(to.Count), part)
	to.Count++
	return to
}

// withParts returns a row that was just read with its parts, if it has any. It returns nil if the run has left the ledger since.
func (r Reader) withParts(row []byte) ([]byte, error) {
	s, split := SeriesOf(row)
	if !split {
		return row, nil
	}
	parts, err := r.partsOf(s)
	if err != nil {
		return nil, err
	}
	if len(parts) < s.Count {
		switch newer, err := r.state.Lookup(mapStored, idKey(s.Run)); {
		case err != nil:
			return nil, err
		case !bytes.Equal(newer, row):
			return r.withParts(newer)
		}
	}
	return s.Join(row, parts)
}

// toView is withParts for a row that is only listed or counted. If a part is unreadable it returns the head, which lacks the steps.
func (r Reader) toView(row []byte) ([]byte, error) {
	whole, err := r.withParts(row)
	if IsUnreadable(err) {
		return row, nil
	}
	return whole, err
}

// fewParts is the number of parts up to which look-ups read less than a scan, which reads a block of each level of the store.
const fewParts = 4

// partsOf returns the parts of a series, or fewer if the series has been removed.
func (r Reader) partsOf(s Series) (parts [][]byte, _ error) {
	if s.Count > fewParts {
		fields, err := r.state.Scan(mapParts, s.Key(0), s.Key(s.Count), s.Count)
		for i := range fields {
			parts = append(parts, fields[i].Value)
		}
		return parts, err
	}
	for i := range s.Count {
		part, err := r.state.Lookup(mapParts, s.Key(i))
		if part == nil {
			return parts, err
		}
		parts = append(parts, part)
	}
	return parts, nil
}
