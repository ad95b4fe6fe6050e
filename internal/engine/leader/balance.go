package leader

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
)

// The shards spread over the processes by three rules. A leader appoints the processes with the fewest shards as its standbys. A
// process waits longer with its claim for each shard that it keeps. And a leader with two shards more than its first standby resigns.
//
// The same three rules keep a process that hosts nothing from being the leader of processes that it reaches only through the relay.

const (
	// yieldPerShard is more than the random part of the wait before a claim.
	yieldPerShard = 100 * time.Millisecond
	// settleTime is the time for which a process keeps its shards after their number has changed. A new standby has opened the log by then.
	settleTime = 3 * time.Second
)

// balance counts the shards that a process keeps.
type balance struct {
	kept atomic.Int32

	mu      sync.Mutex
	changed time.Time // when the process has last claimed or resigned a shard
}

// load returns the number of shards that this process keeps; 0 for an application without shards.
func (p *process) load() int { return int(p.balance.kept.Load()) }

// isDistant reports whether this process hosts nothing, and depends on the relay. Its rank, its claim and its hand-over must agree on that,
// or a leader would resign for a process that lets it claim again.
func (e *Engine) isDistant() bool {
	return e.cfg.process.isIdle() && (e.cfg.process.distant.Load() || e.ways.inRelay())
}

// yield returns the time by which this process lets other candidates claim first.
func (e *Engine) yield() time.Duration {
	shards := e.cfg.process.load()
	if e.isDistant() || e.cfg.process.departs() {
		shards += e.opts.Shard.Count + 2
	}
	return yieldPerShard * time.Duration(shards)
}

func (b *balance) add(shards int32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.kept.Add(shards)
	b.changed = time.Now()
}

// balance lets this leader resign if its first standby, which has been a subscriber since a time, would relieve it.
func (e *Engine) balance(standby duty.Applicant, since time.Time) {
	own := duty.Applicant{Fitness: duty.Able, Shards: e.cfg.process.load(), Idle: e.cfg.process.isIdle(), Relayed: e.isDistant()}
	if e.cfg.Role == Prefer {
		own.Fitness = duty.Preferred
	}
	if !standby.Relieves(own) || time.Since(since) < settleTime {
		return
	}
	b := &e.cfg.process.balance
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Since(b.changed) < settleTime || !e.resign() {
		return
	}
	if b.changed = time.Now(); own.Idle && standby.Relayed && !standby.Idle {
		e.cfg.process.distant.Store(true)
	}
	e.opts.Logger.Info("this process hands the engine over to a process that has fewer shards, or hosts the application", "own", own.Shards, "other", standby.Shards)
}

// resign ends the tenure of a leader whose process lives on, and reports whether it has done so.
func (e *Engine) resign() bool {
	if log := e.watched.Load(); log == nil || !log.Leased() {
		return false // no process can claim a log that is away, and sessions outlast a long outage only with a leader
	}
	if e.scout.isRecovering() {
		return false // a relayed process that is not back would miss the next leader, and lose its session
	}
	select {
	case e.handOver <- struct{}{}:
		return true
	default:
		return false
	}
}
