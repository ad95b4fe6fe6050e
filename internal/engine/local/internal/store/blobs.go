package store

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
)

const (
	// mostGarbage is the share of deleted values in all blob files above which Pebble rewrites the files with the most of them. Only
	// files that mix runs with different times of Keep, or that hold the parts of a long run, stay partly deleted for long.
	mostGarbage = 0.3
	// mostBlobsOfTable is the number of overlapping blob files above which a compaction rewrites their values. The order of the
	// value log keeps a table far below it.
	mostBlobsOfTable = 200
	// restAfterRewrite is the pause after a rewrite that has met damage. Pebble would try the same file again at once.
	restAfterRewrite = 10 * time.Minute
)

// blobPolicy decides when Pebble writes and rewrites blob files.
type blobPolicy struct {
	purging    atomic.Bool // no deleted value may stay in a file
	reclaiming atomic.Bool
	isChecked  atomic.Bool  // the opening has found all blob files; Pebble would panic if it rewrote a missing file
	failedAt   atomic.Int64 // is the time of the last rewrite that has failed, in Unix nanoseconds
	released   atomic.Int64 // bytes of values that were deleted since the last Reclaim began

	beingReclaimed atomic.Int64 // the bytes for which Reclaim runs
}

// configure makes Pebble keep the values of the value log, and no others, in blob files. A scan would need one read for each value there.
func (p *blobPolicy) configure(o *pebble.Options, g *storefs.Guard) {
	o.Experimental.ValueSeparationPolicy = func() pebble.ValueSeparationPolicy {
		policy := pebble.ValueSeparationPolicy{Enabled: true, MinimumSize: 1, MaxBlobReferenceDepth: mostBlobsOfTable, TargetGarbageRatio: mostGarbage}
		switch {
		case !p.isChecked.Load(), time.Since(time.Unix(0, p.failedAt.Load())) < restAfterRewrite:
			policy.TargetGarbageRatio = 1
		case p.purging.Load():
			policy.TargetGarbageRatio = 0
		}
		return policy
	}
	o.EventListener.BlobFileRewriteBegin = func(i pebble.BlobFileRewriteInfo) {
		path := g.Files().PathJoin(g.Dir, i.Input.DiskFileNum.String()+storefs.BlobExt)
		g.BeginRewrite(path, func(f vfs.File) error { return checkFile(context.Background(), path, f) })
	}
	o.EventListener.BlobFileRewriteEnd = func(i pebble.BlobFileRewriteInfo) {
		if g.EndRewrite(); storefs.DamageIn(i.Err) != nil {
			p.failedAt.Store(time.Now().UnixNano())
		}
	}
	o.Experimental.SpanPolicyFunc = func(first []byte) (_ pebble.SpanPolicy, end []byte, _ error) {
		inPlace := pebble.SpanPolicy{ValueStoragePolicy: pebble.ValueStorageLowReadLatency}
		switch {
		case len(first) == 0 || first[0] < keys.Values:
			return inPlace, []byte{keys.Values}, nil
		case len(first) < 2 || first[0] > keys.Values:
			return inPlace, nil, nil
		}
		return pebble.SpanPolicy{}, keys.After(first[:2]), nil // each map has files of its own, since its values lapse at other times
	}
}

// Pebble compacts only while it is written to, so the space of the last runs before a quiet time would never be returned. Reclaim is due
// when the deletions amount to a share of the blob files, and to a least size.
const reclaimShare, leastReclaimed = 4, 1 << 20

// BeginReclaim reports whether the caller has to call Reclaim.
func (s *Store) BeginReclaim() bool {
	released := s.blobs.released.Load()
	return released >= leastReclaimed && uint64(released) >= s.DB.Metrics().BlobFiles.ValueSize/reclaimShare && s.blobs.reclaiming.CompareAndSwap(false, true)
}

// Reclaim compacts the keys of the value log, so that Pebble deletes the blob files without a live value.
func (s *Store) Reclaim(ctx context.Context) error {
	defer s.blobs.reclaiming.Store(false)
	defer s.blobs.beingReclaimed.Store(0)
	s.blobs.beingReclaimed.Store(s.blobs.released.Swap(0))
	return s.DB.Compact(ctx, []byte{keys.Values}, []byte{keys.Values + 1}, false)
}

// Purge rewrites the files of the store without deleted values. No snapshot may be open. It returns an error if it has waited in vain
// for the blob files during the time patience.
func (s *Store) Purge(ctx context.Context, patience time.Duration) error {
	s.blobs.purging.Store(true)
	defer s.blobs.purging.Store(false)
	if err := s.DB.Compact(ctx, []byte{0}, []byte{0xff}, false); err != nil {
		return err
	}
	look := time.NewTicker(flushLook)
	defer look.Stop()
	for late := time.After(patience); ; {
		if files := s.DB.Metrics().BlobFiles; files.ValueSize == files.ReferencedValueSize {
			return nil
		}
		select {
		case <-look.C:
		case <-late:
			return errors.New("the blob files of the store are still being rewritten")
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
