package leader

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// The store deletes data by writing: first a checkpoint with the deletions, then the files that replace the old ones. A full shelf
// rejects those writes, and would stay full after all its data have expired. So the leader exceeds the limit of the shelf by an
// overdraft, but only when that frees more than it adds (decision 239).

const (
	mostOverdraft = 64 << 20
	// overdraftLasts is the time for the checkpoint and the compactions that an overdraft is meant for.
	overdraftLasts = 5 * time.Minute
	// overdraftEvery is the time between two estimates of the expired data, while the shelf is full.
	overdraftEvery = 5 * time.Second
	// longestWrite is the time after which a write that is not done counts as trouble. A failover of the server is usually shorter.
	longestWrite = 5 * time.Second
)

var errSlowWrite = errors.New("a write of the saved state gets no answer")

// watchedShelf knows why the present write waits, and grants the overdraft. It lies below shelf.Patient, so it sees each attempt of a write.
type watchedShelf struct {
	shelf.Shelf
	sizes map[string]int64 // of the files, by id; only Take and Write use it

	mu        sync.Mutex
	began     time.Time // the first attempt of the present write; zero between two writes
	refusal   error     // of its last attempt
	fullSince time.Time // zero if the last write had room
	full      error
	debt      int64 // bytes that the files have grown by since fullSince
	overdraft int64 // bounds the debt, until ends
	ends      time.Time
}

// Take implements shelf.Shelf.
func (s *watchedShelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	files, err := s.Shelf.Take(ctx, tenure)
	s.sizes = map[string]int64{}
	for _, f := range files {
		s.sizes[f.ID] = f.Size
	}
	return files, err
}

// Write implements shelf.Shelf.
func (s *watchedShelf) Write(ctx context.Context, changes []shelf.Change) error {
	s.beginAttempt()
	growth := s.growth(changes)
	first := s.Shelf.Write(ctx, changes)
	err := first
	if over, can := s.Shelf.(shelf.Overdrawn); can && errors.Is(first, shelf.ErrFull) && s.mayOverdraw(growth) {
		err = over.Overdraw(ctx, changes)
	}
	if s.endAttempt(first, err, growth); err != nil {
		return err
	}
	for _, c := range changes {
		if c.Data != nil {
			s.sizes[c.ID] += int64(len(c.Data))
		} else if c.Name == "" {
			delete(s.sizes, c.ID)
		}
	}
	return nil
}

// growth returns the bytes that some changes add, less those that they remove.
func (s *watchedShelf) growth(changes []shelf.Change) (n int64) {
	for _, c := range changes {
		if n += int64(len(c.Data)); c.Data == nil && c.Name == "" {
			n -= s.sizes[c.ID]
		}
	}
	return n
}

func (s *watchedShelf) beginAttempt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.began.IsZero() {
		s.began = time.Now()
	}
}

// endAttempt notes the error of an ordinary write, and the error with the overdraft.
func (s *watchedShelf) endAttempt(ordinary, err error, growth int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refusal = err; err == nil {
		s.began, s.debt = time.Time{}, s.debt+growth
	}
	switch {
	case ordinary == nil:
		s.fullSince, s.full, s.debt = time.Time{}, nil, 0
	case errors.Is(ordinary, shelf.ErrFull) && s.full == nil:
		s.fullSince, s.full = time.Now(), ordinary
	}
}

func (s *watchedShelf) mayOverdraw(growth int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return growth < 0 || time.Now().Before(s.ends) && s.debt+growth <= s.overdraft
}

// waiting returns the reason for which the present write waits, or nil.
func (s *watchedShelf) waiting() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refusal == nil && s.isLate() {
		return errSlowWrite
	}
	return s.refusal
}

// isLate reports whether the present write has taken too long. mu is held.
func (s *watchedShelf) isLate() bool { return !s.began.IsZero() && time.Since(s.began) > longestWrite }

// trouble returns the reason for which the next leader could not write, or nil. A shelf that is overdrawn is still full.
func (s *watchedShelf) trouble() (since time.Time, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.isLate() && s.refusal == nil:
		return s.began, errSlowWrite
	case s.isLate() && !errors.Is(s.refusal, shelf.ErrFull):
		return s.began, s.refusal
	}
	return s.fullSince, s.full
}

// grant allows an overdraft, and reports whether that is more than was allowed.
func (s *watchedShelf) grant(bytes int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Now().Before(s.ends) && bytes <= s.overdraft {
		return false
	}
	s.overdraft, s.ends = bytes, time.Now().Add(overdraftLasts)
	return true
}

// keepFreeing lets a full shelf save the deletion of expired data, until ctx ends.
func (e *Engine) keepFreeing(ctx context.Context, eng *local.Shared, s *watchedShelf) {
	if _, can := s.Shelf.(shelf.Overdrawn); !can {
		return
	}
	for lastAdded := int64(math.MaxInt64); backoff.Sleep(ctx, overdraftEvery) == nil; {
		if !errors.Is(s.waiting(), shelf.ErrFull) {
			continue
		}
		// An overdraft that is used up too early frees nothing. So most of it is left for the compactions, of which one may be waiting already.
		added, freed := eng.Unsaved()
		isShrinking := added < lastAdded // unsaved runs expire too, so a close case gets better by waiting
		isWorthwhile := added < min(freed, mostOverdraft/2) && (added < freed/2 || !isShrinking)
		lastAdded = added
		if overdraft := min(3*freed, mostOverdraft); isWorthwhile && s.grant(overdraft) {
			e.opts.Logger.Info("the state is full, and exceeds its limit for a moment to delete expired data", "on", e.sys.String(), "expired bytes", freed, "at most", overdraft)
			eng.SaveDeletions()
		}
	}
}
