package store

import (
	"hash/crc32"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	cacheSteps      = 64          // the cache grows and shrinks by this share of its size
	firstSteps      = 8           // are in use at first, and at least
	leastCacheBytes = 256 << 10   // are in use whatever the steps
	growth          = 4           // is the number of bytes by which the cache grows for a byte that is read again, so that a new leader soon has its room
	shrinkEvery     = time.Minute // the cache then gives up a step
	// bytesPerTrace sizes the table of the blocks that were read. The table remembers twice as many blocks of 4 KiB as the cache can hold.
	bytesPerTrace, mostTraces = 2 << 10, 1 << 20
)

// BlockCache is the cache of a distant store. Most blocks are read only once, as by the deletion of an ended run, and would fill a
// cache of any size. So the cache begins small, grows with each block that is read a second time, and slowly shrinks again. It is safe for concurrent use.
type BlockCache struct {
	*pebble.Cache
	step    int
	least   int            // steps
	allowed func() float64 // returns the part of its size that the cache may use at present

	mu       sync.Mutex
	isClosed bool
	unused   []func() // each returns a step to the cache
	traces   []uint32 // has the hash of a block at the index that the hash selects
	reread   int      // counts the bytes towards the next step
	shrunk   time.Time
}

// NewBlockCache returns a cache for up to some bytes of blocks, and for write buffers, which Pebble counts towards its cache. The caller must close it.
func NewBlockCache(blocks, buffers int64, allowed func() float64) *BlockCache {
	c := &BlockCache{Cache: pebble.NewCache(blocks + buffers), step: max(1, int(blocks/cacheSteps)), allowed: allowed, shrunk: time.Now()}
	c.least = min(max(firstSteps, leastCacheBytes/c.step), cacheSteps)
	c.traces = make([]uint32, min(max(blocks/bytesPerTrace, 1), mostTraces))
	c.resize(c.least)
	return c
}

// Missed notes that a block of a file had to be read.
func (c *BlockCache) Missed(file string, offset int64, bytes int) {
	hash := crc32.ChecksumIEEE([]byte(file)) ^ uint32(uint64(offset)*0x9e3779b97f4a7c15>>32)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isClosed {
		return
	}
	trace := &c.traces[hash%uint32(len(c.traces))]
	if *trace == hash {
		c.reread += growth * bytes
	}
	*trace = hash
	grown, shrunk := c.reread/c.step, time.Since(c.shrunk)/shrinkEvery
	c.reread, c.shrunk = c.reread%c.step, c.shrunk.Add(shrunk*shrinkEvery)
	steps := max(cacheSteps-len(c.unused)-int(shrunk), c.least) + grown
	c.resize(max(min(steps, int(c.allowed()*cacheSteps), cacheSteps), c.least))
}

// resize lets the cache use a number of steps.
func (c *BlockCache) resize(steps int) {
	for len(c.unused) < cacheSteps-steps {
		c.unused = append(c.unused, c.Reserve(c.step))
	}
	for last := len(c.unused) - 1; last >= cacheSteps-steps; last-- {
		c.unused[last]()
		c.unused = c.unused[:last]
	}
}

// Bytes returns the present room for blocks.
func (c *BlockCache) Bytes() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return (cacheSteps - len(c.unused)) * c.step
}

// Close frees the cache once its stores are closed too. Closing it twice closes it once.
func (c *BlockCache) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isClosed {
		c.isClosed = true
		c.Unref()
	}
}
