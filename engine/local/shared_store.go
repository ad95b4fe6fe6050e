package local

import (
	"cmp"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
)

// This file has the settings of a store on a shelf, where each read is a round trip.

const (
	sharedCache = 96 << 20 // is the default of the parameter cache
	mostPages   = 32 << 20 // bounds the part of the cache that holds whole pages of files
)

// sharedSizes divides the parameter cache between the blocks of the store and the pages of package shelffs. A small
// cache gets a small write buffer, since Pebble caches blocks in the room that its buffers leave unused.
func (s *settings) sharedSizes() (blocks, pages, buffer int64) {
	all := cmp.Or(s.cacheBytes, sharedCache)
	pages = min(all/3, mostPages)
	return all - pages, pages, min(max(all/24, 64<<10), 4<<20)
}

// tuneForShelf changes the options of a store whose files are on a shelf.
func tuneForShelf(o *pebble.Options) {
	// Scans and compactions announce their reads with Prefetch. All other reads of a table fetch one block.
	o.Local.ReadaheadConfig = objstorageprovider.NewReadaheadConfig()
	o.Local.ReadaheadConfig.Set(objstorageprovider.SysReadahead, objstorageprovider.SysReadahead)
	// A table has one filter, which is read as a whole. Small tables bound the cost of a filter that is not in the cache.
	table := int64(o.MemTableSize)
	for level := range o.TargetFileSizes {
		o.TargetFileSizes[level] = table
	}
	o.TargetFileSizes[0], o.LBaseMaxBytes = table/2, 16*table
	// Ids are random, so each compaction of level 0 rewrites all of the next level. Collecting four times Pebble's default
	// halves the bytes that compactions write. The filters keep the additional tables from costing a look-up any read.
	o.L0CompactionThreshold = 16
	// Nothing ends a stall of Pebble, so a keeper that loses its shelf during one could never close. Store.Flush holds
	// checkpoints back instead.
	o.L0StopWritesThreshold, o.MemTableStopWritesThreshold = 1<<20, 1<<20
	o.MaxOpenFiles = 16 << 10 // an open table holds no descriptor, and opening it again takes a round trip
}
