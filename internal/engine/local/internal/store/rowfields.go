package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/maphash"
	"slices"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Each checkpoint writes the row of each request that has changed. An agent adds one result to a hundred, so the large fields
// of a long row are written once, under keys of their own:
//
//	'f' 'q' id         -> the row, with fieldApart and a number in place of each large field
//	'f' 'o' id number  -> that field, with its tag

const (
	rowOfField = 'o'
	fieldApart = 120
	// A row is long from this many large values on. A shorter row costs less to write again.
	longRow = 8
)

// RowFields knows the fields that the store has apart from their rows. Only the goroutine that makes checkpoints uses it.
type RowFields struct {
	rows map[string]*fieldsOfRow // by the key of the row
}

type fieldsOfRow struct {
	numbers map[fieldHash]uint64
	last    uint64 // the highest number so far
}

// fieldHash has 128 bits with secret seeds, so two fields of a row do not collide. It is never stored.
type fieldHash [2]uint64

var fieldSeeds = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}

func hashOf(field []byte) fieldHash {
	return fieldHash{maphash.Bytes(fieldSeeds[0], field), maphash.Bytes(fieldSeeds[1], field)}
}

func fieldKey(rowKey []byte, number uint64) []byte {
	return binary.BigEndian.AppendUint64(slices.Concat([]byte{keys.Flow, rowOfField}, rowKey[2:]), number)
}

func isRequestRow(key []byte) bool { return key[0] == keys.Flow && key[1] == flow.RowRequest }

// put sets a key of a snapshot of the flow, or deletes it for a nil value. If the batch is not committed, the next one has to replace all rows.
func (x *RowFields) put(b *Batch, key, row []byte) (err error) {
	if !isRequestRow(key) {
		return b.put(key, row)
	}
	before, after := x.rows[string(key)], &fieldsOfRow{}
	if before == nil {
		before = &fieldsOfRow{}
	}
	if err := b.noteValue(key, row); err != nil {
		return err
	}
	if large := b.largeField(); large > 0 && len(row) >= longRow*large {
		row, after, err = before.setApart(b, key, row, large)
	}
	for _, number := range before.missingIn(after) {
		err = errors.Join(err, b.Delete(fieldKey(key, number), nil))
	}
	x.note(key, after)
	return errors.Join(err, b.write(key, row))
}

func (x *RowFields) note(key []byte, fields *fieldsOfRow) {
	if len(fields.numbers) == 0 {
		delete(x.rows, string(key))
		return
	}
	if x.rows == nil {
		x.rows = map[string]*fieldsOfRow{}
	}
	x.rows[string(key)] = fields
}

// setApart returns a row without its large fields, and writes those that the store lacks.
func (f *fieldsOfRow) setApart(b *Batch, key, row []byte, large int) (head []byte, after *fieldsOfRow, err error) {
	after = &fieldsOfRow{map[fieldHash]uint64{}, f.last}
	for d := (record.Decoder{Rest: row}); d.Next(); row = d.Rest {
		field := row[:len(row)-len(d.Rest)]
		if len(field) < large {
			head = append(head, field...)
			continue
		}
		hash := hashOf(field)
		if after.numbers[hash] = max(f.numbers[hash], after.numbers[hash]); after.numbers[hash] == 0 {
			after.last++
			after.numbers[hash], err = after.last, errors.Join(err, b.Set(fieldKey(key, after.last), field, nil))
		}
		head = record.PutUint(head, fieldApart, after.numbers[hash])
	}
	return head, after, err
}

// missingIn returns the numbers that a newer form of the row no longer uses, in order.
func (f *fieldsOfRow) missingIn(newer *fieldsOfRow) (numbers []uint64) {
	for hash, number := range f.numbers {
		if newer.numbers[hash] == 0 {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers
}

var errFieldMissing = errors.New("the store lacks a field of the record of an invocation: restore a backup")

// rowJoiner puts the rows together while they are read in the order of their keys, in which the fields come first.
type rowJoiner struct {
	known  *RowFields
	fields map[string][]byte
}

// take returns the whole value of a key of the flow. It returns nil for a field.
func (j *rowJoiner) take(key, value []byte) (whole []byte, _ error) {
	if key[1] == rowOfField {
		j.fields[string(key)] = bytes.Clone(value)
		return nil, nil
	}
	if !isRequestRow(key) || len(j.fields) == 0 {
		return value, nil
	}
	used, parts := &fieldsOfRow{numbers: map[fieldHash]uint64{}}, [][]byte(nil)
	d := record.Decoder{Rest: value}
	for ; d.Next(); value = d.Rest {
		field := value[:len(value)-len(d.Rest)]
		if d.Field == fieldApart {
			if field = j.fields[string(fieldKey(key, d.Num))]; field == nil {
				return nil, errFieldMissing
			}
			used.numbers[hashOf(field)], used.last = d.Num, max(used.last, d.Num)
		}
		parts = append(parts, field)
	}
	j.known.note(key, used)
	return bytes.Join(parts, nil), d.Err
}
