package flow

import (
	"bytes"
	"hash/maphash"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// listedFields are the fields of a row that may be many or large, and that mostly stay from one wake to the next. Their
// order is stored.
var listedFields = [...]protowire.Number{fieldKept, fieldKey, record.OpUndo, fieldPayload}

// rowLists has the encoded fields of a row, with their tags, for each of listedFields.
type rowLists [len(listedFields)][][]byte

// A patch changes one rowLists into another. Its fields are commands, which move through one list at a time.
const (
	patchList   = 1 // goes to the beginning of the list with this number, from 1
	patchSkip   = 2 // passes over so many items
	patchRemove = 3 // removes so many items
	patchInsert = 4 // inserts an item
)

// splitRow returns the lists of a row, which refer to the row, and a copy of its other fields.
func splitRow(row []byte) (lists rowLists, others []byte) {
	for d := (record.Decoder{Rest: row}); d.Next(); row = d.Rest {
		field := row[:len(row)-len(d.Rest)]
		if i := slices.Index(listedFields[:], d.Field); i >= 0 {
			lists[i] = append(lists[i], field)
		} else {
			others = append(others, field...)
		}
	}
	return lists, others
}

// join is the inverse of splitRow, apart from the order of different fields.
func (l *rowLists) join(others []byte) []byte {
	return bytes.Join(append([][]byte{others}, slices.Concat(l[:]...)...), nil)
}

// patchTo returns the patch that changes l into newer. A patch is never empty.
func (l *rowLists) patchTo(newer *rowLists) []byte {
	var w record.Encoder
	for i := range l {
		w.Uint(patchList, uint64(i+1))
		writePatch(&w, l[i], newer[i])
	}
	return w.Buf
}

// writePatch writes the commands for one list. They are few if the items that stay have kept their order.
func writePatch(w *record.Encoder, old, newer [][]byte) {
	same := 0
	for same < min(len(old), len(newer)) && bytes.Equal(old[same], newer[same]) {
		same++
	}
	old, newer = old[same:], newer[same:]
	seed, positions := maphash.MakeSeed(), make(map[uint64]int, len(old))
	for i, item := range old {
		positions[maphash.Bytes(seed, item)] = i
	}
	next := 0 // the first old item that is neither skipped nor removed
	for _, item := range newer {
		i, found := positions[maphash.Bytes(seed, item)]
		switch {
		case !found || i < next || !bytes.Equal(old[i], item):
			w.Uint(patchSkip, uint64(same))
			w.Bytes(patchInsert, item)
			same = 0
		case i > next:
			w.Uint(patchSkip, uint64(same))
			w.Uint(patchRemove, uint64(i-next))
			same, next = 1, i+1
		default:
			same, next = same+1, i+1
		}
	}
	if next < len(old) {
		w.Uint(patchSkip, uint64(same))
		w.Uint(patchRemove, uint64(len(old)-next))
	}
}

// apply changes l by a patch. The new items refer to the patch.
func (l *rowLists) apply(patch []byte) error {
	d, list, at := record.Decoder{Rest: patch}, &l[0], 0
	for d.Next() {
		switch fits := d.Num <= uint64(len(*list)-at); {
		case d.Field == patchList && d.Num-1 < uint64(len(l)):
			list, at = &l[d.Num-1], 0
		case d.Field == patchSkip && fits:
			at += int(d.Num)
		case d.Field == patchRemove && fits:
			*list = slices.Delete(*list, at, at+int(d.Num))
		case d.Field == patchInsert:
			*list, at = slices.Insert(*list, at, d.Body), at+1
		default:
			return record.ErrBad
		}
	}
	return d.Err
}
