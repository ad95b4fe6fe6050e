package local

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/internal/sys/shell"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

// One of several hosts whose state is missing, too old or damaged gets that of the leader, which continues
// answering. The journal comes by replication, as always. The state takes its place only when the journal
// here has all of its records, committed and flushed.
//
//	DIR/state-needed      the reason; while it exists, each opening begins with the transfer
//	DIR/state-received/   the files that have arrived
const (
	neededName   = "state-needed"
	receivedName = "state-received"
)

// ErrRefill matches the error of a host that gets the leader's state when it is opened again.
var ErrRefill = errors.New("this host needs the state of the leader")

// NeededState returns the reason for which the host of a data directory waits for the leader's state, if it does.
func NeededState(dir string) (why string, needed bool) {
	b, err := os.ReadFile(filepath.Join(dir, neededName))
	return string(b), err == nil
}

// needState notes that the state is of no use. A host that is configured by a file cannot fetch another.
func (s *settings) needState(why error) error {
	if s.interrupt == nil {
		return fmt.Errorf("%w: %s", why, s.replaceAdvice())
	}
	if err := s.note(neededName, why.Error()); err != nil {
		return errors.Join(why, err)
	}
	return fmt.Errorf("%w: %w", ErrRefill, why)
}

// replaceAdvice is the advice for a host whose state does not fit its journal.
func (s *settings) replaceAdvice() string {
	if s.interrupt != nil {
		return fmt.Sprintf("run `pawl hosts replace --data %s` and start this host again, which then gets the data of the leader", shell.Word(s.dir))
	}
	return "replace the data directory by a copy of the directory of a stopped standby, without the file journal/replica.promises"
}

// refillLook is how often a host without state looks whether it has been elected.
const refillLook = 250 * time.Millisecond

// refill gets the leader's state if that is needed. It tries until ctx ends.
func (e *Engine) refill(ctx context.Context) error {
	if e.set.interrupt == nil {
		return nil
	}
	if err := os.RemoveAll(filepath.Join(e.set.dir, sentName)); err != nil {
		return err
	}
	if _, needed := NeededState(e.set.dir); !needed {
		return nil
	}
	for pause, wait := 1, 0; ; wait-- { // in looks; each attempt costs the leader a checkpoint, so they become rare
		var err error
		switch s := e.copied.q.Stats(); {
		case s.Failed != "":
			_, err := e.copied.q.Tenure(ctx)
			return err
		case s.Role == "source":
			e.copied.handOver()
			err = errors.New("this host is elected, but has no state: it hands over to another host. If no host has a state, restore a backup")
		case s.Source != 0 && wait <= 0:
			if err = e.fetchState(ctx, e.copied.cfg.Peers[s.Source-1].Addr); err == nil {
				e.set.Logger.Info("this host received the state of the leader")
				return nil
			}
			wait, pause = pause, min(2*pause, 120)
		}
		if err != nil && ctx.Err() == nil {
			e.again.Warn("local engine: the state of the leader has not arrived; this host tries again", "error", err)
		}
		select {
		case <-time.After(refillLook):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// fetchState makes one attempt. It keeps the connection to the end, so the leader knows that this host is not ready.
func (e *Engine) fetchState(ctx context.Context, addr string) error {
	cfg, dir := &e.copied.cfg, filepath.Join(e.set.dir, receivedName)
	raw, err := cfg.Dial(ctx, addr)
	if err != nil {
		return err
	}
	defer raw.Close()
	defer context.AfterFunc(ctx, func() { _ = raw.Close() })()
	_ = raw.SetDeadline(time.Now().Add(transferSilence)) // it can only be closed already
	s, err := handshake.Greet(raw, stateProtocol, cfg.Secret, true)
	if err == nil {
		s.Renew(cfg.Secrets)
		err = s.Say(append([]byte{byte(cfg.Self)}, cfg.Cluster...))
	}
	if err != nil {
		return err
	}
	if refusal, err := s.Hear(mostText); err != nil {
		return err
	} else if len(refusal) > 0 {
		return fmt.Errorf("%s refuses: %s", addr, refusal)
	}
	if err := e.set.receiveFiles(paced{raw}, dir); err != nil {
		return fmt.Errorf("receive the state of %s: %w", addr, err)
	}
	if err := e.checkReceived(ctx, filepath.Join(dir, "state")); err != nil {
		return fmt.Errorf("check the state of %s: %w", addr, err)
	}
	return e.installState(dir)
}

// receiveFiles unpacks the archive of sendFiles into an empty directory.
func (s *settings) receiveFiles(r io.Reader, dir string) error {
	state, history := filepath.Join(dir, "state"), filepath.Join(dir, historyName)
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(state, 0o700), os.MkdirAll(history, 0o700)); err != nil {
		return err
	}
	for files := tar.NewReader(r); ; {
		h, err := files.Next()
		switch {
		case err != nil:
			return err
		case h.Name == endOfFiles:
			return errors.Join(s.syncDir(state), s.syncDir(history))
		case !filepath.IsLocal(h.Name):
			return fmt.Errorf("%q is no name of a file of the state", h.Name)
		}
		if err := writeSynced(filepath.Join(dir, h.Name), files); err != nil {
			return err
		}
	}
}

// checkReceived reads all of a state, and waits until the journal has its records.
func (e *Engine) checkReceived(ctx context.Context, state string) error {
	if _, err := store.VerifyDirectory(ctx, state); err != nil {
		return err
	}
	return e.lookInto(state, func(db *pebble.DB) error {
		_, newest, err := store.RecordsOf(db)
		if err == nil {
			err = e.copied.q.WaitStats(ctx, func(s replica.Stats) bool {
				return s.Role == "source" || engine.Position(min(s.Counted, s.Flushed)) >= newest
			})
		}
		if err == nil && e.copied.q.Stats().Counted < queue.Index(newest) {
			err = errors.New("the leader changed")
		}
		if err != nil {
			return err
		}
		return fits(db, e.log)
	})
}

// installState puts the received files in their places. If the process dies here, the transfer is repeated.
func (e *Engine) installState(received string) error {
	in := func(name string) string { return filepath.Join(e.set.dir, name) }
	err := errors.Join(os.RemoveAll(in(store.EarlierName)), os.RemoveAll(in(indexName)), os.RemoveAll(in(historyName)))
	if err == nil {
		err = e.replaceState(newGuard(e.set), filepath.Join(received, "state"))
	}
	if err == nil {
		err = os.Rename(filepath.Join(received, historyName), in(historyName))
	}
	if err == nil {
		err = errors.Join(os.RemoveAll(received), e.set.syncDir(e.set.dir))
	}
	if err == nil {
		err = os.Remove(in(neededName))
	}
	return err
}

func writeSynced(path string, content io.Reader) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, fs.FileMode(0o600))
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Sync(), f.Close())
}

func (s *settings) syncDir(path string) error { return storefs.Dir(s.disk.Files, path).Sync() }
