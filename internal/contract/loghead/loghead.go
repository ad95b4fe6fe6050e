// Package loghead is the recorded form of a log: a map with numbered keys, and a flat durable field of the same name with its bounds.
// The SDKs write it for actors, the dispatcher writes it for runs, and package live reads it.
package loghead

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
)

// Bounds of the work on a log at once.
const (
	trimmedAtOnce = 10_000
	pageEntries   = 256
	pageBytes     = 1 << 20
)

// Head is the flat durable field of a log, always as JSON. The entries are in the map of the same name. The zero
// value is a log to which nothing was appended.
type Head struct {
	ID      string `json:"log"`     // drawn at the first append, so that a log after its removal is another one
	First   int64  `json:"first"`   // the position of the oldest entry; they begin at 1
	Next    int64  `json:"next"`    // the position of the next entry
	Stored  int64  `json:"stored"`  // the entries from here to First are trimmed, but still in the map
	Largest int    `json:"largest"` // no entry has more bytes

	// These let Largest shrink when its entry is trimmed.
	LargestAt int64 `json:"largest_at"` // a position
	Later     int   `json:"later"`      // no entry behind LargestAt has more bytes
}

// OfRun returns the empty log of a run. The runs with one id differ in their engine.Request.Generation, and so do their logs.
func OfRun(generation uint64) Head {
	return Head{ID: strconv.FormatUint(generation, 36), First: 1, Next: 1, Stored: 1}
}

// ErrNoLog is the error for a value that is not a Head.
var ErrNoLog = errors.New("the recorded value is not that of a log")

// Parse is the reverse of Encode.
func Parse(value []byte) (h Head, _ error) {
	if !bytes.Contains(value, []byte(`"log"`)) || json.Unmarshal(value, &h) != nil || !IsID(h.ID) || h.Stored < 1 || h.First < h.Stored || h.Next < h.First {
		return Head{}, ErrNoLog
	}
	if h.LargestAt < 1 || h.LargestAt >= h.Next { // a release without the field has written the head
		h.LargestAt, h.Later = h.Next-1, 0
	}
	return h, nil
}

// IsID reports whether a text can be a Head.ID.
func IsID(text string) bool {
	return text != "" && strings.Trim(text, "0123456789abcdefghijklmnopqrstuvwxyz") == ""
}

// Encode returns the value of the durable field.
func (h *Head) Encode() []byte {
	return fmt.Appendf(nil, `{"log":%q,"first":%d,"next":%d,"stored":%d,"largest":%d,"largest_at":%d,"later":%d}`,
		h.ID, h.First, h.Next, h.Stored, h.Largest, h.LargestAt, h.Later)
}

// Write returns the write that stores h in a durable field. The zero value, which a removed log has, deletes the field.
func (h *Head) Write(field string) engine.Write {
	if h.ID == "" {
		return engine.Write{Op: engine.Delete, Key: engine.Key{Field: field}}
	}
	return engine.Write{Op: engine.Put, Key: engine.Key{Field: field}, Value: h.Encode()}
}

// Key returns the key of the entry at a position. Keys have the order of their positions.
func Key(position int64) string { return fmt.Sprintf("%016d", position) }

// Position is the reverse of Key. It returns 0 for a foreign key.
func Position(key string) int64 {
	position, err := strconv.ParseInt(key, 10, 64)
	if err != nil || len(key) != len(Key(0)) {
		return 0
	}
	return position
}

// Len returns the number of entries.
func (h *Head) Len() int { return int(h.Next - h.First) }

// Last returns the position at which the last n entries begin.
func (h *Head) Last(n int) int64 { return h.Next - int64(min(max(n, 0), h.Len())) }

// LargestFrom returns a size above 0 that no entry from a position on exceeds.
func (h *Head) LargestFrom(position int64) int {
	if position > h.LargestAt {
		return max(h.Later, 1)
	}
	return max(h.Largest, 1)
}

// Page returns how many entries are read at once from a position on: at most 1 MiB, or one.
func (h *Head) Page(from int64) int { return min(max(pageBytes/h.LargestFrom(from), 1), pageEntries) }

// LastPage returns the position from which one page reaches the end of the log.
func (h *Head) LastPage() int64 {
	return min(h.Last(h.Page(h.First)), max(h.Last(h.Page(h.Next)), h.LargestAt+1))
}

// Append adds an entry to the writes of the map, and returns its position.
func (h *Head) Append(writes *overlay.Map, value []byte) int64 {
	if h.ID == "" {
		*h = Head{ID: strconv.FormatUint(rand.Uint64(), 36), First: 1, Next: 1, Stored: 1}
	}
	writes.Set(Key(h.Next), value)
	if h.Later = max(h.Later, len(value)); len(value) >= h.Largest {
		h.Largest, h.LargestAt, h.Later = len(value), h.Next, 0
	}
	h.Next++
	return h.Next - 1
}

// Trim keeps the last n entries. It deletes only some of the others, since their keys make the record
// larger; the next Trim deletes more.
func (h *Head) Trim(writes *overlay.Map, n int) {
	if h.First = h.Last(n); h.First == h.Next && h.Stored < h.Next {
		writes.Clear()
		h.Stored, h.Later = h.Next, 0
	}
	if h.First > h.LargestAt && h.ID != "" {
		h.Largest, h.LargestAt, h.Later = h.Later, h.Next-1, 0
	}
	for end := min(h.First, h.Stored+trimmedAtOnce); h.Stored < end; h.Stored++ {
		writes.Delete(Key(h.Stored))
	}
}
