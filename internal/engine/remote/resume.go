package remote

import (
	"bufio"
	"crypto/subtle"
	"fmt"
	"net"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// process tells this process from others: see engine.Claim.Home.
var process = engine.Random()

// isHome returns engine.Claim.Home. The leader of a shard often changes while its process lives, for balance or after an outage. The
// next leader then has to wait for that process too, whose sessions with all shards would otherwise end.
func (s *Server) isHome(h *wire.Hello) bool { return h.Process == s.cfg.Process && s.shard.Count < 2 }

// resume lets a session continue over another connection. It may come from an earlier server.
func (s *Server) resume(c net.Conn, r *bufio.Reader, h *wire.Hello) error {
	s.mu.Lock()
	a := s.mu.agents[h.Session]
	s.mu.Unlock()
	switch {
	case a == nil || subtle.ConstantTimeCompare(h.Secret, a.secret) != 1:
		a = newAgent(s, h, h.Secret)
		a.lasting, a.listing = true, true
		session, err := s.eng.Resume(s.ctx, engine.Claim{
			Member: engine.Member{Worker: h.Member, Session: h.Session, Joined: h.Joined},
			Secret: h.Secret, Home: s.isHome(h), Epoch: h.Opening, Heard: h.Heard, Recorded: h.Recorded,
		}, a)
		if err != nil {
			a.end()
			return err
		}
		s.enrol(a, session)
	case h.Server != s.id && h.Opening >= a.session.Epoch():
		return unavailable("session %d has moved to a later server", h.Session)
	}
	if h.Server != s.id { // its stream begins here
		h.Received = 0
	}
	a.attach(c, r, wire.Welcome{Session: h.Session}, h.Received)
	return nil
}

// takeListing takes a part of the listing with which a session of an earlier server begins.
// After the last part it waits until the engine has gathered all sessions.
func (a *agent) takeListing(f wire.Frame) error {
	var l wire.Listing
	if f.Kind != wire.KindListing {
		return fmt.Errorf("%w: kind %d before the listing", wire.ErrMalformed, f.Kind)
	}
	if err := wire.Decode(f.Body, &l); err != nil {
		return err
	}
	if a.listed = append(a.listed, l.Actors); l.More {
		return nil
	}
	l.Actors, a.listed = slices.Concat(a.listed...), nil
	a.listing, a.again, a.frames, a.awaited = false, l.Again, l.Last, l.Waits
	for _, s := range l.Suspects {
		a.suspects.add(s.Actor, s.Refused)
	}
	for i := range l.Actors {
		for _, r := range l.Actors[i].Requests {
			if r.Running {
				a.starts(engine.Attempt{ID: r.ID, Step: r.Step})
			}
		}
	}
	for _, h := range l.Permits {
		h.Permit.Held = true
		if err := a.acquire(h.N, &h.Permit); err != nil {
			return err
		}
	}
	if a.session.List(a.ctx, l.Actors) != nil {
		a.silence() // the session has ended, and watch tells the worker
		return nil  //nolint:nilerr // see above
	}
	a.admitted.Store(true)
	members := a.session.Members()
	a.event(wire.Event{Op: wire.EventMembers, Joined: members.All(), On: true}, a.last())
	a.s.owned.Go(func() { a.introduce(members) })
	a.continueWaits()
	return nil
}

// number returns the number of the worker's next frame, and whether an earlier server has
// recorded it.
func (a *agent) number() (n uint64, recorded bool) {
	if len(a.again) == 0 {
		a.frames++
		return a.frames, false
	}
	n, a.again = a.again[0], a.again[1:]
	return n, a.session.Recorded(n)
}

// sessionOf returns the session that performs a call.
func (a *agent) sessionOf(c *wire.Call) engine.Session {
	if a.lasting && c.Op.Records() {
		return a.session.Numbered(c.N, c.Settled)
	}
	return a.session
}

// continueWaits passes the listed waits to the engine, once the calls that make their requests
// have been taken again.
func (a *agent) continueWaits() {
	if a.awaited == nil || len(a.again) > 0 && !mutant.Is(mutant.NotFoundAtOnce) {
		return
	}
	waits := a.awaited
	a.awaited = nil
	if err := a.session.Await(waits); err != nil && !a.interrupted() {
		a.fail(err)
	}
}

// confirm answers a call that an earlier server has recorded.
func (a *agent) confirm(kind wire.Kind, c *wire.Call) {
	if c.Op != wire.OpSend && c.Op != wire.OpBegin && !c.Op.Unanswered() {
		a.ends(c.By)
	}
	switch {
	case kind != wire.KindCall:
		a.stream.post(wire.KindAnswers, nil, []byte{byte(engine.Recorded)}, a.session.Last())
	case c.Op == wire.OpSend && c.By.ID.IsZero() && c.Effects.AsksStartAnswer(): // a start that finds a run has no record
		a.reply(c, &wire.Reply{Started: engine.StartBegan}, nil)
	case !c.Op.Unanswered():
		a.reply(c, &wire.Reply{}, nil)
	}
}

// interrupted reports whether the server or its engine has ended. An error may be due to
// that, so the agent then answers nothing more: the worker asks the next server.
func (a *agent) interrupted() bool {
	if a.s.ctx.Err() == nil && !a.session.Interrupted() {
		return false
	}
	a.silence()
	return true
}

// silence makes the agent take and queue no more frames.
func (a *agent) silence() {
	a.stream.close()
	a.cancel()
}
