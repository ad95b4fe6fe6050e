package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A release may correct the bug for which patient actions wait for up to 15 minutes. So those are tried soon after a release joins, or an
// operator has chosen or barred a release.
// They are also tried after a release has left, since in a rolling deployment the first attempt may have gone to the old code.
// Such a deployment also replaces the leader, so a new leader takes each release that it finds for a new one.

const (
	releaseAttemptsAfter = 5 * time.Second      // the other processes of a deployment follow meanwhile
	releaseAttemptsEvery = 5 * time.Millisecond // 10,000 actions are spread over 50 seconds
)

// releaseAttempts is the state of that work. It is not recorded: without it an action is only tried later.
type releaseAttempts struct {
	types   []string // whose releases have changed since the last round began
	running bool
}

// noteReleaseChange is called when a worker has joined, resumed or ended. Each one without a version counts as a release. mu is held.
func (e *Engine) noteReleaseChange(m *flow.Member) {
	var types []string
	for _, t := range m.Types {
		hosts := e.mu.flow.Placement.Hosts[t.Name]
		staysUp := slices.ContainsFunc(hosts, func(o flow.Hosting) bool { return o.Member != m && o.Member.Version == m.Version })
		if !t.Opaque && len(hosts) > 0 && (m.Version == "" || !staysUp) {
			types = append(types, t.Name)
		}
	}
	e.tryOnReleaseOf(types)
}

// tryOnReleaseOf has the patient actions of some types tried soon. mu is held.
func (e *Engine) tryOnReleaseOf(types []string) {
	r := &e.mu.releaseAttempts
	for _, typ := range types {
		if !slices.Contains(r.types, typ) {
			r.types = append(r.types, typ)
		}
	}
	if r.types != nil && !r.running && e.usable() == nil {
		r.running = true
		e.spawn(e.tryOnReleases)
	}
}

func (e *Engine) tryOnReleases() {
	for e.rest(releaseAttemptsAfter) {
		types, ids := e.beginReleaseAttempts()
		if types == nil {
			return
		}
		for id, err := range e.ledger.Retrying(e.lease.patience) {
			if err != nil {
				break
			}
			ids = append(ids, id)
		}
		slices.SortFunc(ids, engine.ID.Compare)
		for _, id := range slices.Compact(ids) {
			if e.tryOnRelease(id, types); !e.rest(releaseAttemptsEvery) {
				return
			}
		}
	}
}

// rest waits, and returns false if the engine ends meanwhile.
func (e *Engine) rest(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-e.quit:
		return false
	}
}

// beginReleaseAttempts returns the types of a round, or nil, and the invocations in memory that retry.
func (e *Engine) beginReleaseAttempts() (types []string, retrying []engine.ID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	types = e.mu.releaseAttempts.types
	if e.mu.releaseAttempts = (releaseAttempts{running: types != nil}); types == nil {
		return nil, nil
	}
	for p := range e.requests {
		if p.Setback != nil {
			retrying = append(retrying, p.Request.ID)
		}
	}
	return types, retrying
}

func (e *Engine) tryOnRelease(id engine.ID, types []string) {
	_, _ = operator{e: e}.locked(func(*flow.Flow) (engine.Position, error) { // after an error the action keeps its time
		p, err := e.find(id)
		if p == nil || !slices.Contains(types, p.Request.Actor.Type) || !p.WaitsPatientlyUntil(e.set.Now().Add(releaseAttemptsAfter)) {
			return 0, err
		}
		if p, err = e.takeIn(p); err != nil {
			return 0, err
		}
		w := record.NewEncoder()
		defer w.Free()
		return e.recordTryNow(w, p, nil)
	})
}
