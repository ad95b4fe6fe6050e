package dispatch

import (
	"hash/maphash"
	"slices"
)

// keyFilter is a Bloom filter that grows: a set of keys that may also claim a key which was never added, about once in a thousand
// for ten million keys. It takes 2.5 to 5 bytes for each key. The zero value is empty, and full.
type keyFilter struct {
	layers [][]uint64 // each has twice the bits of the one before, and only the last gets keys
	room   int        // is the number of further keys that the last layer takes
	keys   int
}

const (
	firstLayerBytes = 1 << 10
	bitsPerKey      = 20
	probesPerKey    = 10
)

var keySeed = maphash.MakeSeed()

func hashOfKey(key string) uint64 { return maphash.String(keySeed, key) }

// probe returns the word and the mask of one of the bits of a key in a layer.
func probe(layer []uint64, hash uint64, n int) (word *uint64, mask uint64) {
	bit := (uint32(hash) + uint32(n)*(uint32(hash>>32)|1)) & uint32(len(layer)*64-1)
	return &layer[bit/64], 1 << (bit % 64)
}

func (f *keyFilter) mayHave(hash uint64) bool {
	return slices.ContainsFunc(f.layers, func(layer []uint64) bool {
		for n := range probesPerKey {
			if word, mask := probe(layer, hash, n); *word&mask == 0 {
				return false
			}
		}
		return true
	})
}

// add adds a key to a filter that is not full.
func (f *keyFilter) add(hash uint64) {
	for n := range probesPerKey {
		word, mask := probe(f.layers[len(f.layers)-1], hash, n)
		*word |= mask
	}
	f.room--
	f.keys++
}

func (f *keyFilter) isFull() bool { return f.room == 0 }

// growth returns the bytes that grow adds.
func (f *keyFilter) growth() int { return firstLayerBytes << len(f.layers) }

func (f *keyFilter) bytes() int { return f.growth() - firstLayerBytes }

func (f *keyFilter) grow() {
	size := f.growth()
	f.layers, f.room = append(f.layers, make([]uint64, size/8)), size*8/bitsPerKey
}
