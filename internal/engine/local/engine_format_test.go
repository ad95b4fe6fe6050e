package local

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/google/go-cmp/cmp"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/memfs"
)

// oldDisk is a simulated disk with a directory that a release has written.
type oldDisk struct {
	journal *memfs.FS
	files   *cloneableFS
}

// cloneableFS may be cloned at any moment. MemFS.Link takes the lock for clones twice, so a clone between the two would deadlock.
type cloneableFS struct {
	*vfs.MemFS
	linking sync.Mutex
}

func (c *cloneableFS) Link(oldName, newName string) error {
	c.linking.Lock()
	defer c.linking.Unlock()
	return c.MemFS.Link(oldName, newName)
}

func (c *cloneableFS) crashed(cfg vfs.CrashCloneCfg) *cloneableFS {
	c.linking.Lock()
	defer c.linking.Unlock()
	return &cloneableFS{MemFS: c.CrashClone(cfg)}
}

// lastOfFormat47 is the archive of release 0.10.
const lastOfFormat47 = "eccc8fce.zip"

// eachOldDisk runs a test on the directory of each release. With -short that is only release 0.10.
func eachOldDisk(t *testing.T, test func(*testing.T, oldDisk)) {
	pattern := "*.zip"
	if testing.Short() {
		pattern = lastOfFormat47
	}
	archives, _ := filepath.Glob("../../../cmd/pawl/testdata/golden/" + pattern)
	if len(archives) == 0 {
		t.Fatal("there are no golden data")
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			t.Parallel()
			d := oldDisk{memfs.NewSparse(), &cloneableFS{MemFS: vfs.NewCrashableMem()}}
			if err := d.load(archive); err != nil {
				t.Fatal(err)
			}
			test(t, d)
		})
	}
}

func (d oldDisk) load(archive string) error {
	z, err := zip.OpenReader(archive)
	if err != nil {
		return err
	}
	defer z.Close()
	return fs.WalkDir(z, "server", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() == "ballast" {
			return err
		}
		if entry.IsDir() {
			return errors.Join(d.files.MkdirAll("/"+name, 0o700), d.syncDir(path.Dir("/"+name)))
		}
		content, err := fs.ReadFile(z, name)
		if err != nil {
			return err
		}
		if path.Dir(name) == "server/journal" {
			return d.putCycle(entry.Name(), content)
		}
		f, err := d.files.Create("/"+name, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		_, err = f.Write(content)
		return errors.Join(err, f.Sync(), f.Close(), d.syncDir(path.Dir("/"+name)))
	})
}

func (d oldDisk) syncDir(name string) error {
	dir, err := d.files.OpenDir(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func (d oldDisk) putCycle(name string, content []byte) error {
	dir, err := d.journal.OpenDir(filepath.FromSlash("/server/journal"), true)
	if err != nil {
		return err
	}
	f, err := dir.Create(name)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(bytes.TrimRight(content, "\x00"), 0)
	return errors.Join(err, f.Allocate(int64(len(content))), f.Sync(), f.Close(), dir.Sync(), dir.Close())
}

// killed returns the disk after the death of the process. The store comes first, since it is never ahead of the journal.
func (d oldDisk) killed() oldDisk {
	files := d.files.crashed(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(0, 0))})
	return oldDisk{d.journal.Kill(), files}
}

// cutOff returns the disk after a power cut.
func (d oldDisk) cutOff(r *rand.Rand) oldDisk {
	files := d.files.crashed(vfs.CrashCloneCfg{UnsyncedDataPercent: r.IntN(101), RNG: r})
	return oldDisk{d.journal.Crash(r), files}
}

// open opens the engine, and calls beforeWrite before each write and each flush. The clock stands before the time of the data, so nothing is due.
func (d oldDisk) open(t *testing.T, beforeWrite func()) *world {
	t.Helper()
	files := errorfs.Wrap(d.files, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			beforeWrite()
		}
		return nil
	}))
	disk := Disk{Journal: watchedFS{d.journal, beforeWrite}, Files: roomyFS{files}, Buffer: 256 << 10, Cache: 256 << 10, Ballast: 4 << 10, Steady: true}
	o := engine.Options{App: "orders", Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return time.Unix(1_600_000_000, 0) }}
	h, err := OpenOn(disk, &url.URL{Scheme: "local", Path: "/server"}, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	return &world{t: t, tb: t, h: h, e: h.(*handle).Engine}
}

type roomyFS struct{ vfs.FS }

func (roomyFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: 1 << 40, TotalBytes: 1 << 40}, nil
}

// watchedFS calls a function before each write and each flush of a journal.
type watchedFS struct {
	queue.FS
	before func()
}

func (w watchedFS) OpenDir(path string, create bool) (queue.Dir, error) {
	d, err := w.FS.OpenDir(path, create)
	return watchedDir{d, w.before}, err
}

type watchedDir struct {
	queue.Dir
	before func()
}

func (d watchedDir) Create(name string) (queue.File, error) {
	f, err := d.Dir.Create(name)
	return watchedFile{f, d.before}, err
}

func (d watchedDir) Open(name string, write bool) (queue.File, error) {
	f, err := d.Dir.Open(name, write)
	return watchedFile{f, d.before}, err
}

type watchedFile struct {
	queue.File
	before func()
}

func (f watchedFile) WriteAt(p []byte, off int64) (int, error) {
	f.before()
	return f.File.WriteAt(p, off)
}

func (f watchedFile) Sync() error {
	f.before()
	return f.File.Sync()
}

// upgrade lets a worker join that has none of the stored types, so that no code runs, and returns the invocations and the state.
func (w *world) upgrade() (contents []string) {
	w.join("new", "Unrelated")
	w.e.pager.busy <- struct{}{} // a timer that moves to the backlog between two pages changes its place in the list
	for _, in := range w.paged(engine.Query{}) {
		contents = append(contents, fmt.Sprintf("invocation %v, step %d of %v", in.Request.ID, in.Request.Step, in.Request.Actor))
	}
	for _, status := range []engine.Status{engine.StatusParked, engine.StatusFailed, engine.StatusDone} {
		contents = append(contents, fmt.Sprint(status, len(w.paged(engine.Query{Status: status}))))
	}
	<-w.e.pager.busy
	w.succeeds(w.e.Checkpoint())
	it, err := w.e.st.DB.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.State}, UpperBound: []byte{keys.State + 1}})
	w.succeeds(err)
	for it.First(); it.Valid(); it.Next() {
		if a, _, _ := keys.CutState(it.Key()); a != ledger.Actor && a.Type != audit.Type {
			contents = append(contents, fmt.Sprintf("cell %q = %q", it.Key(), it.Value()))
		}
	}
	w.succeeds(errors.Join(it.Close(), w.h.Close()))
	slices.Sort(contents)
	return contents
}

// stored returns the format of the checkpoint, and the number of records with the op format.
func (w *world) stored() (ofCheckpoint, raises int) {
	f := flow.New(w.e.done)
	_, err := store.RestoreFlow(f, w.e.st.DB, &w.e.st.Fields)
	w.succeeds(err)
	t := w.e.log.NewTailer(0)
	defer t.Close()
	for {
		_, b, ok, err := t.TryNext()
		if w.succeeds(err); !ok {
			return f.Format, raises
		}
		for d := (record.Decoder{Rest: b}); d.Next(); {
			if d.Field == record.OpFormat {
				raises++
			}
		}
	}
}

func TestAKillDuringTheUpgradeLosesNothing(t *testing.T) {
	t.Parallel()
	eachOldDisk(t, func(t *testing.T, d oldDisk) {
		var mu sync.Mutex
		deaths, writes := map[string]oldDisk{}, 0
		triesAll := !testing.Short() && path.Base(t.Name()) == lastOfFormat47
		r := rand.New(rand.NewPCG(48, 0))
		want := d.open(t, func() {
			mu.Lock()
			defer mu.Unlock()
			if writes++; triesAll || writes%13 == 1 {
				deaths[fmt.Sprint("a kill before write ", writes)] = d.killed()
				deaths[fmt.Sprint("a power cut before write ", writes)] = d.cutOff(r)
			}
		}).upgrade()
		if len(want) < 10 || writes < 10 {
			t.Fatalf("the upgrade has %d writes, and the data have %q", writes, want)
		}
		t.Logf("%d writes, %d invocations and cells", writes, len(want))
		for death, after := range deaths {
			delete(deaths, death) // each disk takes megabytes
			t.Run(death, func(t *testing.T) {
				if got := after.open(t, func() {}).upgrade(); !slices.Equal(got, want) {
					t.Errorf("the data differ (-want +got):\n%s", cmp.Diff(want, got))
				}
			})
		}
	})
}

func TestOnlyWorkRaisesTheFormatOfADirectory(t *testing.T) {
	t.Parallel()
	works := map[string]func(*world, engine.Session){
		"a worker": func(w *world, _ engine.Session) { w.join("worker", "Unrelated") },
		"a tell":   func(w *world, s engine.Session) { w.send(s, engine.Attempt{}, tell(s, "Unrelated", "1")) },
		"an act": func(w *world, s engine.Session) {
			w.succeeds(s.Operator().SetLimit(bg, "unrelated", engine.Override{}))
		},
	}
	eachOldDisk(t, func(t *testing.T, d oldDisk) {
		w := d.open(t, func() {})
		s, _ := w.join("check")
		w.paged(engine.Query{})
		w.succeeds(errors.Join(w.e.Export(bg, func([]byte) error { return nil }), w.e.Checkpoint(), s.Leave(bg), w.h.Close()))
		for name, work := range works {
			w := d.killed().open(t, func() {})
			if format, raises := w.stored(); format >= Format || raises != 0 {
				t.Fatalf("after a check, the checkpoint has the format %d, and %d records raise it", format, raises)
			}
			s, _ := w.join("client")
			work(w, s)
			w.succeeds(w.e.Checkpoint())
			if format, raises := w.stored(); format != Format || raises != 1 {
				t.Errorf("after %s, the checkpoint has the format %d, and %d records raise it", name, format, raises)
			}
		}
	})
}

// A build of format 47 or older stops at the op, also if the data have no checkpoint yet.
func TestNewDataBeginWithTheirFormat(t *testing.T) {
	if _, raises := newWorld(t, "durability=process").stored(); raises != 1 {
		t.Errorf("%d records state the format", raises)
	}
}
