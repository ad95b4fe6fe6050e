package dispatch

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
)

// With an engine in another process, a read of a map takes two round trips: it waits for the posted outcomes (post.go), and then asks.
// A busy actor that drops duplicates would pay that for each request, only to hear that the key is new. So its worker keeps a filter
// of the keys that the map may have (knownkeys.go), and answers by itself if a key is not among them.
//
// The filter never lacks a key of the map, because
//
//   - each write of the actor's attempts is added before the instance forgets it (noteWrites),
//   - a scan adds the keys that were there before, and it waits for the posted outcomes as any read does, and
//   - any other write comes with Handler.Forget or with a new placement, both of which drop the filter.
//
// It is therefore as current as the flat durable fields of the instance. A further key in the filter only costs the round trips, so an outcome
// that the engine refuses needs no correction.

// isNewKey reports whether the actor's map is known to lack an entry, also with the outcomes that are posted.
func (attempt *Attempt) isNewKey(k engine.Key) bool {
	c := attempt.c
	if c.poster == nil || !k.InMap {
		return false
	}
	c.mu.Lock()
	isNew := c.mu.known.find(attempt.e.actor, k.Field).lacks(k.Entry)
	c.mu.Unlock()
	if isNew && c.trace != nil { // an edit whose Forget is still on its way is newer than the request
		attempt.traceFields(trace.Read, min(c.since(), attempt.e.d.At), []trace.Field{k.Traced()})
	}
	return isNew
}

// learnKeys is called after the engine has answered that a key is new. It scans one further page of the map, so that the cost of a scan
// is bounded by that of the reads which the filter would have saved. A scan begins only while other requests wait for the actor.
func (attempt *Attempt) learnKeys(ctx context.Context, k engine.Key) {
	c, a := attempt.c, attempt.e.actor
	if c.poster == nil || !k.InMap {
		return
	}
	c.mu.Lock()
	m := c.mu.known.find(a, k.Field)
	if m == nil && a.box != nil && a.box.line.Len() > 1 && !a.leaving {
		m = c.mu.known.begin(a, k.Field)
	}
	if m == nil || m.scan != scanning {
		c.mu.Unlock()
		return
	}
	from, limit := m.next, m.limit
	c.mu.Unlock()
	if page, err := attempt.Scan(ctx, k.Field, from, limit); err == nil { // else the next read tries that page again
		c.mu.Lock()
		defer c.mu.Unlock()
		c.mu.known.notePage(m, from, limit, page)
	}
}

// noteWrites is called when the engine has answered writes of the attempt's actor, and before Instance.Recorded.
func (attempt *Attempt) noteWrites(writes []engine.Write) {
	if c := attempt.c; c.poster != nil && len(writes) > 0 {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.mu.known.noteWrites(attempt.e.actor, writes)
	}
}
