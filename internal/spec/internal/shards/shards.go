// Package shards is a model of a step that tells actors in several shards. It finds out how little has to wait while one of those
// shards is away. The engine's rules are those of package parcels; a [Scope] replaces them with a narrower wait.
//
// Two steps run in the home shard, in any order. The payment tells the target, and some other receivers. The errand has nothing to do
// with it, and tells the stranger:
//
//	home shard    sender (runs the payment), mate (in its group), neighbor, bystander (runs the errand)
//	far shard     target
//	third shard   outsider, stranger
//
// A client calls any two actors, one after the other. Once it has the payment's answer, or an answer that shows an effect of the payment,
// each later call to a receiver has to run after the tell. One log gives that, by "Tells first" and "All or none".
//
// A record is committed when it is made, and no leader fails. An outage is a shard that takes no step for a while, or for good.
package shards

import (
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// Scope selects the records that wait until all tells of a step have arrived. Shards that a scope does not name follow the engine's rules.
type Scope = model.Mutant

// The scopes that keep the guarantees.
const (
	// WholeShards is the engine's: all later records wait, in each shard that has a record of the step.
	WholeShards Scope = ""
	Receivers   Scope = "only the sender and the receivers wait, in each shard"
	// FarReceivers takes a further record, and a further round trip before a receiver in another shard runs.
	FarReceivers Scope = "only the sender and the receivers in other shards wait; the tells in its own shard are queued later"
)

// The scopes that break them.
const (
	Nothing       Scope = "nothing waits in the sender's shard"
	Answer        Scope = "only the answer waits in the sender's shard"
	Sender        Scope = "only the sender waits in its shard"
	Group         Scope = "only the sender's group waits in its shard"
	HomeShard     Scope = "only the sender's shard waits"
	SenderAllLate Scope = "only the sender waits, in any shard; all tells are queued later"
)

type shard uint8

const (
	home shard = iota
	far
	third
	shardCount
)

func (k shard) String() string { return [...]string{"home", "far", "third"}[k] + " shard" }

type actor uint8

const (
	sender actor = iota
	mate
	neighbor
	bystander
	target
	outsider
	stranger
	actorCount
)

func (a actor) String() string {
	return [...]string{"sender", "mate", "neighbor", "bystander", "target", "outsider", "stranger"}[a]
}

func (a actor) shard() shard { return [...]shard{target: far, outsider: third, stranger: third}[a] }

type step uint8

const (
	payment step = iota
	errand
	stepCount
)

func (p step) String() string { return [...]string{"payment", "errand"}[p] }
func (p step) actor() actor   { return [...]actor{sender, bystander}[p] }

// A log has a letter for each record.
const call = "c" // the client's open call

// made is the record of a step, or in another shard that of its parcel.
func (p step) made() string { return [...]string{"p", "e"}[p] }

// queued is the record that queues the tells of a step, in a scope that does so later.
func (p step) queued() string { return [...]string{"P", "E"}[p] }

// State is that of the model.
type State struct {
	tells [stepCount][actorCount]bool
	lost  bool // the far shard stays away, and the client only calls actors that the payment does not touch

	logs               [shardCount]string
	confirmed, cleared [stepCount][shardCount]bool
	answered           [stepCount]bool

	calls  uint8 // that the client has begun
	open   bool  // the last of them has no answer yet
	callee actor
	knows  string // the guarantee on which the client may rely, by what it has learned
	relies string // knows at the beginning of the open call
	wrong  string
}

// start returns the first state, for a payment that tells the target and some further actors.
func start(further ...actor) (s State) {
	s.tells[payment][target], s.tells[errand][stranger] = true, true
	for _, a := range further {
		s.tells[payment][a] = true
	}
	return s
}

func (s State) has(k shard, record string) bool { return strings.Contains(s.logs[k], record) }

// before returns the part of a log before a record.
func (s State) before(k shard, record string) string {
	earlier, _, _ := strings.Cut(s.logs[k], record)
	return earlier
}

func (s State) touches(p step, a actor) bool { return a == p.actor() || s.tells[p][a] }

// sends reports whether a step has a parcel for a shard.
func (s State) sends(p step, to shard) bool {
	for a := range actorCount {
		if s.tells[p][a] && a.shard() == to && to != home {
			return true
		}
	}
	return false
}

// isConfirmed reports whether the parcels of a step are confirmed, apart from that to one shard.
func (s State) isConfirmed(p step, except shard) bool {
	for k := range shardCount {
		if k != except && s.sends(p, k) && !s.confirmed[p][k] {
			return false
		}
	}
	return true
}

// queuesLate reports whether a shard queues the tells of a step in a record of their own, which later calls may precede.
func queuesLate(m Scope, k shard) bool { return m == SenderAllLate || m == FarReceivers && k == home }

// isSettled reports whether a shard no longer holds anything up for a step.
func (s State) isSettled(m Scope, k shard, p step) bool {
	if k != home {
		return s.cleared[p][k]
	}
	for to := range shardCount {
		if queuesLate(m, to) && (to == home || s.sends(p, to)) && !s.has(to, p.queued()) {
			return false
		}
	}
	return s.isConfirmed(p, home)
}

// holds reports whether an unsettled step holds up the later records of an actor.
func (s State) holds(m Scope, p step, a actor) bool {
	switch elsewhere := a.shard() != home; m {
	case Nothing, Answer:
		return elsewhere
	case Sender:
		return elsewhere || a == p.actor()
	case Group:
		return elsewhere || a == p.actor() || p == payment && a == mate
	case HomeShard:
		return !elsewhere
	case SenderAllLate:
		return a == p.actor()
	case FarReceivers:
		return a == p.actor() || elsewhere && s.tells[p][a]
	case Receivers:
		return s.touches(p, a)
	}
	return true
}

// isFree reports whether no earlier record holds up a record of an actor.
func (s State) isFree(m Scope, a actor, record string) bool {
	for p := range stepCount {
		if k := a.shard(); strings.Contains(s.before(k, record), p.made()) && !s.isSettled(m, k, p) && s.holds(m, p, a) {
			return false
		}
	}
	return true
}

// mayClear reports whether the home shard lets another shard show the parcel of a step.
func (s State) mayClear(m Scope, p step, to shard) bool {
	switch m {
	case FarReceivers, SenderAllLate:
		return s.has(home, p.queued())
	case Receivers:
		return s.isConfirmed(p, to)
	}
	other := stepCount - 1 - p
	return s.isConfirmed(p, to) && (!strings.Contains(s.before(home, p.made()), other.made()) || s.isConfirmed(other, to))
}

// isNext reports whether the parcel of a step has the next number for a shard.
func (s State) isNext(p step, to shard) bool {
	other := stepCount - 1 - p
	return !strings.Contains(s.before(home, p.made()), other.made()) || !s.sends(other, to) || s.has(to, other.made())
}

type rules = func(rule string, applies bool, effect func(*State))

// Steps implements model.Model.
func (s State) Steps(m Scope, next func(string, State)) {
	rule := model.Rules(s, next)
	for p := range stepCount {
		if !s.has(home, p.made()) {
			rule(fmt.Sprintf("the %v is recorded", p), true, func(s *State) { s.logs[home] += p.made() })
			continue
		}
		for to := range shardCount {
			if s.sends(p, to) && (to != far || !s.lost) {
				s.carry(m, p, to, rule)
			}
		}
		rule(fmt.Sprintf("the %v queues the tells of the %v", home, p), queuesLate(m, home) && s.isConfirmed(p, home) && !s.has(home, p.queued()),
			func(s *State) { s.logs[home] += p.queued() })
		rule(fmt.Sprintf("the %v is answered", p), !s.answered[p] && (m == Nothing || s.isSettled(m, home, p)) && s.isFree(m, p.actor(), p.made()), func(s *State) {
			if s.answered[p] = true; p == payment {
				s.knows = "tells first"
			}
		})
	}
	s.client(m, rule)
}

// carry has the rules of one parcel.
func (s State) carry(m Scope, p step, to shard, rule rules) {
	rule(fmt.Sprintf("the %v records the %v", to, p), !s.has(to, p.made()) && s.isNext(p, to), func(s *State) { s.logs[to] += p.made() })
	rule(fmt.Sprintf("the %v confirms the %v", to, p), s.has(to, p.made()) && !s.confirmed[p][to], func(s *State) { s.confirmed[p][to] = true })
	rule(fmt.Sprintf("the %v is cleared for the %v", p, to), !s.cleared[p][to] && s.mayClear(m, p, to), func(s *State) {
		if s.cleared[p][to] = true; queuesLate(m, to) {
			s.logs[to] += p.queued()
		}
	})
}

func (s State) client(m Scope, rule rules) {
	for a := range actorCount {
		rule(fmt.Sprintf("the client calls the %v", a), !s.open && s.calls < 2 && (!s.lost || !s.touches(payment, a)), func(s *State) {
			s.calls, s.open, s.callee, s.relies = s.calls+1, true, a, s.knows
			s.logs[a.shard()] += call
		})
	}
	a, k := s.callee, s.callee.shard()
	rule(fmt.Sprintf("the %v answers", a), s.open && s.isFree(m, a, call), func(s *State) {
		effect := payment.made()
		if a != sender && queuesLate(m, k) {
			effect = payment.queued()
		}
		switch shown := strings.Contains(s.before(k, call), effect); {
		case !s.touches(payment, a):
		case !shown:
			s.wrong = s.relies
		case s.knows == "":
			s.knows = "all or none"
		}
		s.open, s.callee, s.relies, s.logs[k] = false, 0, "", strings.Replace(s.logs[k], call, "", 1)
	})
}

// Violation implements model.Model.
func (s State) Violation() string { return s.wrong }

// Done implements model.Model. While the far shard is lost, it asks for all work but the payment.
func (s State) Done() bool { return !s.open && s.answered[errand] && (s.lost || s.answered[payment]) }
