package service

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/replica/progress"
)

const snapshotSuffix = ".snapshot"

// snapshots manages the snapshot files of one service.
type snapshots struct {
	cfg   Snapshots
	name  string
	log   *slog.Logger
	since int           // inputs since the last one
	home  progress.Copy // nil: no other host gets the snapshots
}

// fileName returns the name of snapshot n, with enough digits that names sort by number.
func (ss *snapshots) fileName(n int) string {
	return fmt.Sprintf("%s-%012d%s", ss.name, n, snapshotSuffix)
}

// numbers returns the numbers of the snapshots among file names, sorted.
func (ss *snapshots) numbers(names []string) []int {
	var ns []int
	for _, name := range names {
		digits, ok := strings.CutPrefix(strings.TrimSuffix(name, snapshotSuffix), ss.name+"-")
		if n, err := strconv.Atoi(digits); ok && err == nil && name == ss.fileName(n) {
			ns = append(ns, n)
		}
	}
	slices.Sort(ns)
	return ns
}

// load returns the newest valid snapshot for which fits returns no problem, or nil.
// It renames all others that it tries, so that each is tried only once.
func (ss *snapshots) load(fits func(*snapshot) (problem string, err error)) (*snapshot, error) {
	if ss.cfg.Dir == "" {
		return nil, nil
	}
	sn, err := ss.newest(fits)
	if err == nil && ss.home != nil {
		sn, err = ss.exchange(sn, fits)
	}
	if err != nil {
		return nil, fmt.Errorf("load snapshot from %s: %w", ss.cfg.Dir, err)
	}
	return sn, nil
}

func (ss *snapshots) newest(fits func(*snapshot) (problem string, err error)) (*snapshot, error) {
	d, err := ss.cfg.FS.OpenDir(ss.cfg.Dir, true)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	names, err := d.List()
	if err != nil {
		return nil, err
	}
	for _, n := range slices.Backward(ss.numbers(names)) {
		name := ss.fileName(n)
		sn := &snapshot{path: ss.cfg.Dir + "/" + name}
		b, err := readFile(d, name)
		if err == nil {
			err = sn.decode(b)
		}
		mark, problem := ".bad", ""
		if err != nil {
			problem = err.Error()
		} else if problem, err = fits(sn); err != nil {
			return nil, err
		} else if mark = ".stale"; problem == "" {
			return sn, nil
		}
		ss.log.Warn("snapshot set aside: the replay is longer", "error", &SnapshotError{sn.path, problem}, "to", name+mark)
		if err := errors.Join(d.Rename(name, name+mark), d.Sync()); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// write adds a snapshot and removes the oldest ones beyond Keep. It returns the
// oldest one left, or nil if there are fewer than Keep or it is
// not valid.
func (ss *snapshots) write(sn *snapshot, before func() error) (oldest *snapshot, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("write snapshot to %s: %w", ss.cfg.Dir, err)
		}
	}()
	d, err := ss.cfg.FS.OpenDir(ss.cfg.Dir, true)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	names, err := d.List()
	if err != nil {
		return nil, err
	}
	ns, next := ss.numbers(names), 1
	if len(ns) > 0 {
		next = ns[len(ns)-1] + 1
	}
	if err := writeFile(d, ss.fileName(next), sn.encode(), before); err != nil {
		return nil, err
	}
	sn.path, ns = ss.cfg.Dir+"/"+ss.fileName(next), append(ns, next)
	for len(ns) > ss.cfg.Keep {
		if err := d.Remove(ss.fileName(ns[0])); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		ns = ns[1:]
	}
	if len(ns) < ss.cfg.Keep {
		return nil, nil // hold everything until there are as many as are kept
	}
	b, err := readFile(d, ss.fileName(ns[0]))
	if err != nil {
		return nil, err
	}
	var old snapshot
	if old.decode(b) != nil {
		return nil, nil // the next load sets it aside
	}
	return &old, nil
}

// snapshotIfDue writes a snapshot after Snapshots.Every inputs.
func (s *Service) snapshotIfDue(ctx context.Context) error {
	if s.cfg.Snapshots.Dir == "" || s.snaps.since < s.cfg.Snapshots.Every {
		return nil
	}
	return s.snapshot(ctx)
}

// snapshot writes a snapshot. It first writes an Order if there are open runs, so
// that the state is that at a record, and commits the outputs that the state
// covers.
func (s *Service) snapshot(ctx context.Context) error {
	if !s.c.mute && len(s.runs) > 0 {
		from := s.c.mark()
		s.order()
		s.add(record{from: from, to: s.c.mark(), cause: s.c.cause})
		if err := s.flush(ctx); err != nil {
			return err
		}
	}
	state, err := s.h.snapshotter.Snapshot()
	if err != nil {
		return fmt.Errorf("snapshot the state: %w", err)
	}
	sn := &snapshot{begin: s.begin, output: s.last, positions: s.positions(), state: state}
	if err := s.commit(ctx); err != nil {
		return err
	}
	if s.c.mute {
		if err := s.syncPositions(); err != nil {
			return err
		}
	} else {
		p, err := s.cfg.Output.Queue.Read(s.last)
		if err != nil {
			return fmt.Errorf("read the output of the snapshot: %w", err)
		}
		sn.check = checkOf(p)
	}
	oldest, err := s.snaps.write(sn, func() error { return s.at(stepSnapshot) })
	if err == nil && s.home != nil {
		err = s.snaps.share(sn)
	}
	if err != nil {
		return err
	}
	s.snaps.since = 0
	s.cfg.Logger.Debug("snapshot written", "output", sn.output, "bytes", len(state))
	if s.cfg.HoldBack && oldest != nil {
		return s.release(oldest.positions, min(oldest.output, s.fullAt), progress.Basis{Copy: s.home, At: sn.output, IsSnapshot: true})
	}
	return nil
}

// syncPositions makes the positions durable, so that they are not behind a snapshot
// after a power cut.
func (s *Service) syncPositions() error {
	for _, in := range s.ins {
		if in.pos == nil {
			continue
		}
		if err := in.pos.Sync(); err != nil {
			return fmt.Errorf("sync the position on input %d: %w", in.ID, err)
		}
	}
	return nil
}
