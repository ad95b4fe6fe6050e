package shelffs

import (
	"context"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// pages caches the latest large reads from the shelf, since a read costs a round trip. Files only grow, so a
// cached page stays valid.
type pages struct {
	shelf shelf.Shelf

	mu   sync.Mutex
	have map[page][]byte
	ring []page // in the order in which they came
	next int
}

type page struct {
	id string
	n  int64
}

const pageSize = 64 << 10

// newPages returns a cache of a size in bytes. It holds at least one page.
func newPages(s shelf.Shelf, size int64) *pages {
	return &pages{shelf: s, have: map[page][]byte{}, ring: make([]page, max(1, size/pageSize))}
}

// cached returns the bytes of a file from an offset to the end of their page. The result is empty if the cache lacks them.
func (x *pages) cached(id string, off int64) []byte {
	x.mu.Lock()
	defer x.mu.Unlock()
	b := x.have[page{id, off / pageSize}]
	return b[min(int(off%pageSize), len(b)):]
}

// drop removes the page with an offset of a file.
func (x *pages) drop(id string, off int64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.have, page{id, off / pageSize})
}

// load reads the pages with the bytes of a file from off to before end, as far as the cache can hold them, in one round
// trip. It returns their bytes from off on.
func (x *pages) load(ctx context.Context, id string, off, end int64) ([]byte, error) {
	p := page{id, off / pageSize}
	count := min(int((end-1)/pageSize-p.n)+1, len(x.ring))
	b, err := x.shelf.Read(ctx, id, p.n*pageSize, count*pageSize)
	if err != nil {
		return nil, err
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for content := range slices.Chunk(b, pageSize) {
		if _, known := x.have[p]; !known {
			delete(x.have, x.ring[x.next])
			x.ring[x.next] = p
			x.next = (x.next + 1) % len(x.ring)
		}
		x.have[p] = content
		p.n++
	}
	return b[min(int(off%pageSize), len(b)):], nil
}
