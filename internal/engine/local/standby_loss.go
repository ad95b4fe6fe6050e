package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/sys/shell"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// One of several hosts stops when it gets proof that its journal lacks acknowledged records, as after
// another host has come back from a disk snapshot. It does not start again before an operator has decided:
//
//	DIR/loss                    the last record before the gap, in hexadecimal digits; then a line for people
//	DIR/loss-accepted-RECORD    that file, after AcceptLoss
const (
	lossName     = "loss"
	acceptedName = "loss-accepted-"
)

// ErrLoss matches the error of a host that has stopped for that reason.
var ErrLoss = errors.New("acknowledged records are missing from the journal of this host")

// StoppedByLoss returns an error that matches ErrLoss if the host of a data directory has stopped for that reason.
func StoppedByLoss(dir string) error {
	b, err := os.ReadFile(filepath.Join(dir, lossName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, why, _ := strings.Cut(string(b), "\n")
	return lossError(dir, strings.TrimSpace(why))
}

func lossError(dir, why string) error {
	return fmt.Errorf("%w (%s), for example after a host was restored from a disk snapshot. Nothing is deleted. To keep the records, "+
		"run `pawl hosts replace` on each host that lacks them, and take over by force on the one that has them. To continue without them, "+
		"run `pawl hosts replace` on the host that has them, and `pawl hosts accept-loss --data %s` here", ErrLoss, why, shell.Word(dir))
}

// AcceptLoss lets a host that has stopped with ErrLoss start again. It returns the file that records the loss.
func AcceptLoss(dir string) (string, error) {
	path := filepath.Join(dir, lossName)
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("the host of %s has not stopped after a loss: there is nothing to accept", dir)
	}
	if err != nil {
		return "", err
	}
	after, _, _ := strings.Cut(string(b), "\n")
	record := filepath.Join(dir, acceptedName+filepath.Base(after))
	return record, os.Rename(path, record)
}

// AcceptedLosses returns the files that record the accepted losses of a data directory.
func AcceptedLosses(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir) // a missing directory has none
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), acceptedName) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// lossesOf reads the accepted losses of a data directory, each with the time at which the host stopped.
func lossesOf(dir string) (losses []engine.Loss) {
	for _, path := range AcceptedLosses(dir) {
		text, _ := os.ReadFile(path) // an unreadable file still counts as a loss
		_, why, _ := strings.Cut(strings.TrimSpace(string(text)), "\n")
		when, cause, _ := strings.Cut(why, ": ")
		at, _ := time.Parse(time.RFC3339, when)
		losses = append(losses, engine.Loss{At: at, Cause: cause})
	}
	return losses
}

// stopAfterLoss records a loss, and ends the engine or its opening.
func (s *settings) stopAfterLoss(after uint64, proof string) error {
	why := s.Now().UTC().Format(time.RFC3339) + ": " + proof
	err := errors.Join(lossError(s.dir, why), s.note(lossName, fmt.Sprintf("%016x\n%s\n", after, why)))
	s.interrupt(err)
	return err
}

// note writes a small file into the data directory, durably.
func (s *settings) note(name, text string) error {
	return errors.Join(writeSynced(filepath.Join(s.dir, name), strings.NewReader(text)), s.syncDir(s.dir))
}

// watchForLoss returns the listener for the events of the replication.
func (s *settings) watchForLoss(host *replica.Config) func(replica.Event) {
	next := host.OnEvent
	return func(ev replica.Event) {
		if ev.Kind == core.NoticeLoss { // the position is not known here; the time names the record
			_ = s.stopAfterLoss(uint64(ev.At.UnixNano()), host.Peers[ev.Peer-1].Addr+" has them") // the engine ends with it
		}
		if next != nil {
			next(ev)
		}
	}
}

// checkClaim stops a host if a worker has heard of a record that the journal lacks. The worker is
// not told that its session is over, so it shows the same proof to the next leader.
func (e *Engine) checkClaim(ctx context.Context, c *engine.Claim) error {
	if e.set.interrupt == nil {
		return nil
	}
	var later bool
	var until engine.Position
	e.mu.read(func() {
		if s := e.mu.flow.Sessions[c.Session]; s.Resumable() && provenBy(s.Lasting, c.Secret) {
			until = s.Lasting.Until
		}
		later = c.Epoch > e.mu.flow.Epoch
	})
	if until == 0 || c.Heard <= until || e.copied.q.ForcedAbove(queue.Index(until)) {
		return nil
	}
	if _, err := os.Stat(filepath.Join(e.set.dir, fmt.Sprintf("%s%016x", acceptedName, uint64(until)))); err == nil {
		return nil
	}
	if later { // this host may just not know yet that it is deposed
		at, err := e.recordProof()
		if err == nil {
			err = e.commitWithin(ctx, at)
		}
		if err != nil {
			return unavailable(err)
		}
	}
	err := e.set.stopAfterLoss(uint64(until), fmt.Sprintf("the worker %s has seen record %v, and its epoch ends at %v here", c.Worker.Name, queue.Index(c.Heard), queue.Index(until)))
	e.failLater(err)
	return unavailable(err)
}

// RecordsBehind counts the records behind a position in the journal of a data directory, which may be in
// use. It also returns the last record, or 0.
func RecordsBehind(dir string, after engine.Position) (n uint64, last engine.Position, err error) {
	q, err := queue.OpenReadOnly(filepath.Join(dir, "journal"), queue.Config{AnyFileSystem: true, Uncommitted: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return 0, 0, err
	}
	for _, c := range q.Cycles() {
		if c.Last > queue.Index(after) {
			n += uint64(c.Last-max(c.First, queue.Index(after)+1)) + 1
		}
	}
	return n, engine.Position(q.Last()), q.Close()
}

// LastRecord returns the last record in the journal of the engine at a URL, local:DIR, which may be in use.
func LastRecord(u *url.URL, o engine.Options) (engine.Position, error) {
	s, err := parseURL(u, o)
	if err != nil {
		return 0, err
	}
	_, last, err := RecordsBehind(s.dir, 0)
	return last, err
}
