package local

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// beginEpoch records that all sessions on record have failed, and a new epoch. It is
// committed before anything is placed in it. A request may have begun only if a session
// hosted its type. If sessions can resume, the gathering decides which have failed.
func (e *Engine) beginEpoch() (engine.Position, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	isDelayed := e.delaysFormat()
	e.onlyReads.Store(isDelayed)
	hosted := map[string]bool{}
	for _, s := range f.Sessions {
		for _, t := range s.Types {
			hosted[t] = true
		}
	}
	if len(hosted) > 0 && e.gathering == nil {
		lost := func(p *flow.Pending) bool { return hosted[p.Request.Actor.Type] }
		if _, _, err := e.recordLosses(record.Losses{When: e.opened}, lost); err != nil {
			return 0, err
		}
	}
	x := f.NextEpoch(e.opened)
	x.App = e.set.App
	if e.gathering != nil {
		x.Continues = f.Last
	}
	if f.Epoch == 0 { // the data begin here
		x.Origin = engine.Origin(e.set.Random())
	}
	w := record.NewEncoder()
	defer w.Free()
	shard := e.foundShard(w, &x)
	w.Opened(&x)
	if !isDelayed { // also if this host's own checkpoint has the format, since the other hosts may not have it
		writeFormat(w)
	}
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	if !isDelayed {
		e.noteFormat()
	}
	f.ApplyOpened(&x)
	e.origin = x.Origin
	e.openBorder(shard)
	e.applied(at)
	if e.gathering == nil {
		f.GoLive()
	}
	return at, nil
}

// The origin of the data is the identity of an application. A worker that has known another origin
// waits for its data, and asks again at least once a second. The engine reports such workers to operators.

const (
	strangerFor   = 5 * time.Second // after its last attempt, a worker is reported for so long
	mostStrangers = 100
)

const otherDataAdvice = "if a disk is not mounted, or the directory or database is the wrong one, stop the servers and start them on the right data. " +
	"Work that they acknowledge until then will be missing there. If you gave up the earlier data on purpose, restart the workers"

// strangers are the workers that have known other data, with the time of their last attempt.
type strangers struct {
	mu   sync.Mutex
	last map[string]time.Time
}

// present forgets the workers that have stopped trying, and returns the others. mu is held.
func (s *strangers) present(now time.Time) []string {
	maps.DeleteFunc(s.last, func(_ string, last time.Time) bool { return now.Sub(last) > strangerFor })
	return slices.Sorted(maps.Keys(s.last))
}

// Recognizes implements remote.Identified.
func (e *Engine) Recognizes(worker string, known engine.Origin) bool {
	if known == e.origin {
		return true
	}
	s, now := &e.strangers, time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.present(now)) == 0 {
		s.last = map[string]time.Time{}
		e.set.Logger.Error("a worker refuses this engine, because it worked with different data before: "+otherDataAdvice, "component", worker)
	}
	if _, listed := s.last[worker]; listed || len(s.last) < mostStrangers {
		s.last[worker] = now
	}
	return false
}

// examineIdentity reports the workers that refuse this engine.
func (e *Engine) examineIdentity() []engine.Finding {
	e.strangers.mu.Lock()
	defer e.strangers.mu.Unlock()
	names := e.strangers.present(time.Now())
	if len(names) == 0 {
		return nil
	}
	return []engine.Finding{engine.Found("identity", engine.Warning, "workers that worked with different data before "+
		"refuse this engine (%s): %s", strings.Join(names, ", "), otherDataAdvice)}
}
