// Package actors is a hash table for entries by actor, which engines and dispatchers
// use. There is an entry for every live actor, so its size matters: a Go map with
// the name as key takes about 80 bytes per actor besides the entry, and never frees
// them. This table takes one word in the entry and about one besides it.
//
// It is a table with chains that grows, and shrinks, one bucket at a time (linear
// hashing), so that no single call pays for a million:
//
//	buckets:  0  1  2 | 3  4  5        6 buckets; the next to be split is 2
//	          |  |      |     |
//	          a  b      d     e        an entry is in bucket hash mod 8, or, where
//	          |                        there is no such bucket yet, hash mod 4
//	          c
package actors

import (
	"hash/maphash"
	"math/bits"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Entry is an element of a table, usually a pointer. An entry is in one table at most.
type Entry[T any] interface {
	comparable
	// Actor returns the key of the entry. It must not change.
	Actor() engine.Actor
	// Behind returns a field of the entry in which the table stores the next entry of its chain.
	Behind() *T
}

// Table finds entries by the names of their actors. It is not safe for concurrent
// use.
type Table[T Entry[T]] struct {
	seed     maphash.Seed
	segments []*segment[T]
	buckets  int // number of buckets in use
	len      int
	expected int // calls of Put for which Grow has made room; the table does not shrink before them
	walks    int // number of loops over All that are running
}

// segment holds the first entries of segmentSize chains.
type segment[T any] [segmentSize]T

const segmentSize = 256

// NewTable returns an empty table.
func NewTable[T Entry[T]]() *Table[T] {
	t := &Table[T]{seed: maphash.MakeSeed()}
	t.segments = []*segment[T]{new(segment[T])}
	t.buckets = segmentSize
	return t
}

// Len returns the number of entries.
func (t *Table[T]) Len() int { return t.len }

// Get returns the entry of an actor, or the zero T if there is none.
func (t *Table[T]) Get(id engine.Actor) (x T) {
	var none T
	for x = *t.bucket(t.index(id)); x != none; x = *x.Behind() {
		if name := x.Actor(); name.ID == id.ID && name.Type == id.Type {
			return x
		}
	}
	return none
}

// Put adds an entry. The table must not have one for the same actor.
func (t *Table[T]) Put(x T) {
	t.len++
	t.expected = max(0, t.expected-1)
	switch {
	case t.len > t.buckets:
		t.split()
	case t.len < t.buckets/4 && t.buckets > segmentSize && t.walks == 0 && t.expected == 0:
		t.merge()
		t.merge()
	}
	push(t.bucket(t.index(x.Actor())), x)
}

// Grow makes room for n entries at once, which costs less than moving entries while they are added.
func (t *Table[T]) Grow(n int) {
	for t.buckets < n {
		t.split()
	}
	t.expected = n
}

// Remove removes an entry, and reports whether it was there. No other entry is
// moved.
func (t *Table[T]) Remove(x T) bool {
	var none T
	for at := t.bucket(t.index(x.Actor())); *at != none; at = (*at).Behind() {
		if *at == x {
			*at, *x.Behind() = *x.Behind(), none
			t.len--
			return true
		}
	}
	return false
}

// All yields every entry, in no particular order. The loop may change the table:
// entries that remain in it are yielded, possibly twice, and removed ones may still be
// yielded.
func (t *Table[T]) All(yield func(T) bool) {
	t.walks++ // prevents merge, which would move entries to buckets that the loop has passed
	defer func() { t.walks-- }()
	var none T
	var chain []T
	for i := 0; i < t.buckets; i++ {
		chain = chain[:0]
		for x := *t.bucket(i); x != none; x = *x.Behind() {
			chain = append(chain, x)
		}
		for _, x := range chain {
			if !yield(x) {
				return
			}
		}
	}
}

// index returns the bucket of an actor.
func (t *Table[T]) index(id engine.Actor) int {
	h := maphash.String(t.seed, id.ID) ^ bits.RotateLeft64(maphash.String(t.seed, id.Type), 1)
	mask := 1<<bits.Len(uint(t.buckets-1)) - 1
	i := int(h) & mask
	if i >= t.buckets {
		i &= mask >> 1
	}
	return i
}

func (t *Table[T]) bucket(i int) *T { return &t.segments[i/segmentSize][i%segmentSize] }

// split adds a bucket, and moves the entries that belong to it.
func (t *Table[T]) split() {
	if t.buckets%segmentSize == 0 {
		t.segments = append(t.segments, new(segment[T]))
	}
	t.buckets++
	t.spread(t.partner())
}

// merge removes the last bucket.
func (t *Table[T]) merge() {
	if t.buckets == segmentSize {
		return
	}
	last := t.buckets - 1
	t.buckets--
	t.spread(last)
	if t.buckets%segmentSize == 0 {
		t.segments[len(t.segments)-1] = nil
		t.segments = t.segments[:len(t.segments)-1]
	}
}

// partner returns the bucket that held the entries of the last bucket before that was added.
func (t *Table[T]) partner() int {
	last := t.buckets - 1
	return last &^ (1 << (bits.Len(uint(last)) - 1))
}

// spread moves the entries of a bucket to the buckets to which they belong now.
func (t *Table[T]) spread(i int) {
	var none T
	x := *t.bucket(i)
	*t.bucket(i) = none
	for x != none {
		behind := *x.Behind()
		push(t.bucket(t.index(x.Actor())), x)
		x = behind
	}
}

// push makes x the first of a chain.
func push[T Entry[T]](first *T, x T) { *x.Behind(), *first = *first, x }
