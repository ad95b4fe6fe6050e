package leader

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// A leader has its key and its working state in memory, so it serves on in conditions under which no other process can start. Callers
// would notice them only at the next deployment. So the leader looks for them, and lists them as faults of its engine.

// The causes of those faults.
const (
	causeFull, causeUnsaved = "state_full", "state_unsaved"
	causeKey                = "key_missing"
	causeHeld               = "space_held"
	causeSettings           = "unsafe_settings"
)

const (
	faultsEvery  = time.Second
	recheckEvery = time.Minute
)

// Rechecked is a System whose settings can change so that Resolve rejects them.
type Rechecked interface {
	// Recheck examines those settings, cheaply enough for once a minute. It leaves out the servers that do not answer.
	Recheck(ctx context.Context) []engine.Finding
}

// Hindered is a System whose server may keep it from freeing old data.
type Hindered interface {
	// Hindrance returns the cause while that has lasted for long, and otherwise nil. It does not block.
	Hindrance() error
}

// keepFindingFaults lists the faults of the shelf, of the system and of the keys, until ctx ends.
func (e *Engine) keepFindingFaults(ctx context.Context, eng *local.Shared, p *part) {
	key := p.log.DataKey()
	for backoff.Sleep(ctx, faultsEvery) == nil {
		listShelfFault(eng, p.watched)
		if sys, ok := e.sys.(Hindered); ok {
			listHindrance(eng, sys)
		}
		if key != nil {
			listKeyFault(eng, e.cfg.Keys, key)
		}
	}
}

func listShelfFault(eng *local.Shared, s *watchedShelf) {
	const consequence = "Calls are served from memory for now, but no other process can take over: do not restart or deploy"
	switch since, err := s.trouble(); {
	case err == nil:
		eng.ClearFault(causeFull)
		eng.ClearFault(causeUnsaved)
	case errors.Is(err, shelf.ErrFull):
		eng.RaiseFault(report.Fault{Cause: causeFull, Error: err.Error(), Since: since, Remedy: consequence + " until there is room."})
		eng.ClearFault(causeUnsaved)
	default:
		eng.RaiseFault(report.Fault{Cause: causeUnsaved, Error: err.Error(), Since: since, Remedy: consequence + " until the server takes writes again. pawl doctor checks the server."})
		eng.ClearFault(causeFull)
	}
}

func listHindrance(eng *local.Shared, sys Hindered) {
	if err := sys.Hindrance(); err != nil {
		eng.RaiseFault(report.Fault{Cause: causeHeld, Error: err.Error(), Remedy: "Calls are served, but the tables grow until then. If it is a dump or a migration, let it finish."})
	} else {
		eng.ClearFault(causeHeld)
	}
}

func listKeyFault(eng *local.Shared, keys *encryption.Keys, key *encryption.DataKey) {
	if _, err := keys.IsFirst(key); err != nil {
		eng.RaiseFault(report.Fault{Cause: causeKey, Error: err.Error(), Remedy: "The leader has the data key in memory: " +
			"do not restart or deploy until the key " + key.WrappedBy() + " is back. " +
			"If that key is lost, save the data now: pawl backup DIR --engine http://HOST:7070 --encryption-key-file NEW_FILE"})
	} else {
		eng.ClearFault(causeKey)
	}
}

// keepRechecking lists the settings of the servers for which the next process would not start, until ctx ends.
func keepRechecking(ctx context.Context, eng *local.Shared, sys Rechecked) {
	for backoff.Sleep(ctx, recheckEvery) == nil {
		limited, cancel := context.WithTimeout(ctx, recheckEvery)
		var unsafe []string
		for _, f := range sys.Recheck(limited) {
			if f.Level == engine.Unsafe {
				unsafe = append(unsafe, f.Says)
			}
		}
		if cancel(); unsafe == nil {
			eng.ClearFault(causeSettings)
			continue
		}
		eng.RaiseFault(report.Fault{Cause: causeSettings, Error: strings.Join(unsafe, "; "), Count: len(unsafe), Remedy: "Data can be lost, and no process starts until you have changed that."})
	}
}
