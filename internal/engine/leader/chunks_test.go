package leader

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// archive is a shared engine in memory, whose actors have large values in their fields.
type archive struct {
	*testing.T
	m          *memory
	eng        *local.Shared
	s          engine.Session
	kill       func() error
	parameters url.Values
}

// inArchives runs a test with the chunks in packs, as on PostgreSQL, and in the journal and the store, as on Kafka.
func inArchives(t *testing.T, test func(a *archive, hasPacks bool)) {
	for name, hasPacks := range map[string]bool{"packs": true, "store": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { test(newArchive(t, hasPacks), hasPacks) })
		})
	}
}

func newArchive(t *testing.T, hasPacks bool) *archive {
	a := &archive{T: t, m: newMemory(), parameters: url.Values{"retain": {"2m"}, "checkpoint_every": {"30s"}}}
	a.m.state.IsAsSafeAsLog = hasPacks
	a.open()
	t.Cleanup(func() { _ = a.eng.Close() })
	return a
}

func (a *archive) ok(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

func (a *archive) open() {
	a.Helper()
	log := a.m.leader(a.T, local.Format)
	eng, err := local.OpenShared(a.Context(), newJournal(log, local.Format), a.m.state.Open(), uint64(log.Claimed()), a.parameters, quiet)
	a.ok(err)
	a.eng, a.kill, a.s = eng, log.Close, nil
}

func (a *archive) session() engine.Session {
	if a.s == nil {
		s, err := a.eng.Join(a.Context(), engine.Worker{Name: "client"}, nil)
		a.ok(err)
		a.s = s
	}
	return a.s
}

func (a *archive) takeOver() {
	_ = a.kill()
	_ = a.eng.Close()
	a.open()
}

func document(n, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(n), byte(n >> 8)}).Read(b)
	return b
}

func (a *archive) store(value []byte) []byte {
	a.Helper()
	r, err := large.Store(a.Context(), a.session(), value)
	a.ok(err)
	return r.Encode()
}

func folder(n int) engine.Actor { return engine.Actor{Type: "Folder", ID: strconv.Itoa(n)} }

var content = engine.Key{Field: "content"}

// file gives a folder a value, or takes it away.
func (a *archive) file(n int, ref []byte) {
	a.Helper()
	w := engine.Write{Op: engine.Put, Key: content, Value: ref}
	if ref == nil {
		w.Op = engine.Delete
	}
	a.ok(a.session().Operator().Write(a.Context(), folder(n), []engine.Write{w}))
}

func (a *archive) has(n int, want []byte) {
	a.Helper()
	ref, _, err := a.session().Lookup(a.Context(), folder(n), content)
	a.ok(err)
	got, err := large.Fetch(a.Context(), a.session(), ref)
	if a.ok(err); !bytes.Equal(got, want) {
		a.Fatalf("folder %d has %d other bytes", n, len(got))
	}
}

// settles lets the sweep do all that it can, and checks the number of the chunks that are left.
func (a *archive) settles(chunks int) {
	a.Helper()
	time.Sleep(7 * time.Minute)
	a.ok(a.eng.CheckChunks())
	if n, err := a.eng.StoredChunks(); n != chunks || err != nil {
		a.Fatalf("%d chunks are left in place of %d: %v", n, chunks, err)
	}
}

// packed returns the contents of all packs.
func (a *archive) packed() (all []byte) {
	s := a.m.state.Open()
	files, err := s.Files(a.Context())
	a.ok(err)
	for _, f := range files {
		if strings.HasSuffix(f.Name, shelf.PackExt) {
			b, err := s.Read(a.Context(), f.ID, 0, int(f.Size))
			a.ok(err)
			all = append(all, b...)
		}
	}
	return all
}

func (a *archive) backup() (records [][]byte) {
	a.ok(a.eng.Export(a.Context(), func(b []byte) error {
		records = append(records, slices.Clone(b))
		return nil
	}))
	return records
}

func (a *archive) restore(records [][]byte) {
	a.ok(a.eng.Import(a.Context(), func(yield func([]byte, error) bool) {
		for i := 0; i < len(records) && yield(records[i], nil); i++ {
		}
	}))
	a.takeOver()
}

func TestAChunkLivesAsLongAsItsOwners(t *testing.T) {
	inArchives(t, func(a *archive, _ bool) {
		shared := document(0, 2*large.ChunkBytes+1)
		a.file(1, a.store(shared))
		a.file(2, a.store(shared))
		a.store(document(1, large.From)) // its record never comes
		a.takeOver()
		a.settles(3)
		a.file(1, nil)
		a.takeOver()
		a.settles(3)
		a.has(2, shared)
		a.ok(a.session().Operator().Purge(a.Context(), folder(2)))
		a.settles(0)
		if left := len(a.packed()); left > 0 {
			a.Errorf("the packs still have %d bytes", left)
		}
	})
}

func TestARecordBehindTheCheckpointKeepsItsChunks(t *testing.T) {
	inArchives(t, func(a *archive, _ bool) {
		a.parameters = url.Values{"retain": {"2m"}, "checkpoint_every": {"1h"}}
		a.takeOver()
		ref := a.store(document(0, large.From))
		a.ok(a.eng.Checkpoint())
		a.file(1, ref)
		time.Sleep(5 * time.Minute)
		a.takeOver()
		time.Sleep(5 * time.Minute)
		a.has(1, document(0, large.From))
	})
}

func TestASlowWriterIsRefused(t *testing.T) {
	inArchives(t, func(a *archive, _ bool) {
		ref := a.store(document(0, large.From))
		a.settles(0)
		tell := &engine.Request{Frame: engine.Frame{ID: a.session().NewID(), Actor: folder(1)}, Step: 1, Method: "m", Payload: ref}
		if _, err := a.session().Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell}}); !errors.Is(err, engine.ErrNotFound) {
			a.Fatalf("a record refers to a chunk that is gone: %v", err)
		}
		a.file(1, a.store(document(0, large.From)))
		a.settles(1)
	})
}

func TestASlowReaderKeepsItsChunks(t *testing.T) {
	inArchives(t, func(a *archive, _ bool) {
		ref := a.store(document(0, large.From))
		for range 20 {
			time.Sleep(large.Lease - time.Second)
			a.ok(a.session().KeepChunks(a.Context(), large.ChunksIn(ref)))
		}
		a.settles(0)
	})
}

func TestUnownedChunksStayWithinRetainBytes(t *testing.T) {
	inArchives(t, func(a *archive, _ bool) {
		a.parameters = url.Values{"retain": {"1h"}, "retain_bytes": {"1MiB"}}
		a.takeOver()
		for n := range 30 {
			a.store(document(n, 100<<10))
		}
		a.settles(10)
	})
}

func TestAPackWithFewChunksIsRewritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newArchive(t, true)
		for n := range 10 {
			a.file(n, a.store(document(n, large.From)))
		}
		written := len(a.packed())
		for n := range 4 {
			a.file(n, nil)
		}
		if a.settles(6); len(a.packed()) != written {
			t.Errorf("a pack that is mostly in use has gone from %d to %d bytes", written, len(a.packed()))
		}
		a.file(4, nil)
		a.file(5, nil)
		if a.settles(4); len(a.packed()) != written*4/10 {
			t.Errorf("%d of %d bytes are left for 4 of 10 chunks", len(a.packed()), written)
		}
		a.takeOver()
		a.has(9, document(9, large.From))
	})
}

func TestAnErasureReachesThePacksAndTheBackups(t *testing.T) {
	inArchives(t, func(a *archive, hasPacks bool) {
		for n := range 10 {
			a.file(n, a.store(document(n, large.From)))
		}
		secret := document(3, large.From)[1000:1100]
		if !bytes.Contains(slices.Concat(a.backup()...), secret) || hasPacks != bytes.Contains(a.packed(), secret) {
			a.Fatal("the test would not see the value")
		}
		_, err := engine.Erase(a.Context(), a.session().Operator(), folder(3))
		if a.ok(err); bytes.Contains(slices.Concat(a.backup()...), secret) {
			a.Error("a new backup has the erased value")
		}
		if a.settles(9); bytes.Contains(a.packed(), secret) {
			a.Error("a pack has the erased value")
		}
		a.has(4, document(4, large.From))
	})
}

func TestABackupHasTheLargeValues(t *testing.T) {
	inArchives(t, func(a *archive, hasPacks bool) {
		saved, newer, plain := document(0, large.ChunkBytes+1), document(1, large.From), bytes.Repeat([]byte("a"), large.From)
		a.file(1, a.store(saved))
		a.file(3, a.store(plain))
		a.ok(a.eng.Checkpoint())
		a.file(2, a.store(newer))
		var records [][]byte
		a.ok(a.eng.Export(a.Context(), func(b []byte) error {
			if records = append(records, slices.Clone(b)); len(records) == 1 { // the values expire during the backup
				for n := range 4 {
					a.file(n, nil)
				}
				a.settles(0)
			}
			return nil
		}))
		if a.settles(0); len(a.packed()) > 0 {
			a.Error("the packs stay after the backup")
		}
		other := newArchive(a.T, !hasPacks)
		other.restore(records)
		other.settles(4)
		other.has(1, saved)
		other.has(2, newer)
		other.has(3, plain)
	})
}

// damaged changes each byte that it reads from a pack, while it is on.
type damaged struct {
	shelf.Shelf
	ids map[string]bool
}

func (s damaged) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	b, err := s.Shelf.Read(ctx, id, off, n)
	if b = slices.Clone(b); s.ids[id] && len(b) > 0 {
		b[0]++
	}
	return b, err
}

func TestADamagedPackCostsOnlyItsChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newArchive(t, true)
		ref := a.store(document(0, large.From))
		a.file(1, ref)
		a.ok(a.eng.Close())
		s := damaged{a.m.state.Open(), map[string]bool{}}
		files, err := s.Files(t.Context())
		a.ok(err)
		for _, f := range files {
			s.ids[f.ID] = strings.HasSuffix(f.Name, shelf.PackExt)
		}
		log := a.m.leader(t, local.Format)
		a.eng, err = local.OpenShared(t.Context(), newJournal(log, local.Format), s, uint64(log.Claimed()), a.parameters, quiet)
		a.s = nil
		a.ok(err)
		if _, err := large.Fetch(t.Context(), a.session(), ref); !errors.Is(err, engine.ErrBadState) || !strings.Contains(err.Error(), shelf.PackExt) {
			t.Errorf("the read gives %v", err)
		}
		records := a.backup()
		if lost, text := local.LossesIn(records[len(records)-1]); lost != 1 || !strings.Contains(text, "large values") {
			t.Errorf("the backup lacks %d values: %s", lost, text)
		}
		a.store(document(0, large.From))
		a.has(1, document(0, large.From))
	})
}
