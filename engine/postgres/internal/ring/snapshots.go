package ring

import (
	"slices"
	"time"
)

// Holder is a transaction of the database that holds a snapshot.
type Holder struct {
	PID         int
	Transaction string // tells the transactions of one session apart
	Program     string
	Xmin        uint32 // the oldest transaction id that was open when its oldest snapshot was taken
}

// Look is the state of the database at one moment.
type Look struct {
	Holders []Holder
	Xmax    uint32 // no snapshot so far has a later Xmin
}

// Snapshots keeps a table from being truncated while a snapshot may still need its rows, since TRUNCATE hides them from every
// snapshot. The zero value is ready.
//
// Xmin alone does not tell the age of a snapshot: beside one idle transaction that has written, all new snapshots have the same Xmin. So
// a table waits for the transactions that held a snapshot when its data had ended. Those can export their snapshots, so it also waits for
// the transactions that may have imported one.
type Snapshots struct{ waits map[string]*wait }

type wait struct {
	since   time.Time
	xmax    uint32
	holders []Holder
	// mayExport has the Xmins of the first holders, and of those that have lasted for two looks. A later holder that is gone by the next look is an
	// ordinary query. If it counted too, the queries of a busy database would follow each other for ever.
	mayExport []uint32
}

// Unneeded returns those of some tables that no snapshot needs. Their data have ended before the look, and the caller names them at each look
// until they are truncated or written.
func (s *Snapshots) Unneeded(tables []string, look Look, now time.Time) (unneeded map[string]bool) {
	waits, unneeded := map[string]*wait{}, map[string]bool{}
	for _, table := range tables {
		w := s.waits[table]
		if w == nil {
			w = &wait{since: now, xmax: look.Xmax, holders: look.Holders}
			for _, h := range look.Holders {
				w.mayExport = append(w.mayExport, h.Xmin)
			}
		} else {
			w.advance(look)
		}
		waits[table], unneeded[table] = w, len(w.holders) == 0
	}
	s.waits = waits
	return unneeded
}

func (w *wait) advance(look Look) {
	var holders []Holder
	var mayExport []uint32
	for _, h := range look.Holders {
		isKnown := slices.ContainsFunc(w.holders, func(known Holder) bool { return known.PID == h.PID && known.Transaction == h.Transaction })
		switch isOld := int32(h.Xmin-w.xmax) <= 0; { // the ids wrap around
		case isKnown && isOld:
			holders, mayExport = append(holders, h), append(mayExport, h.Xmin)
		case slices.Contains(w.mayExport, h.Xmin):
			holders = append(holders, h)
		}
	}
	w.holders, w.mayExport = holders, mayExport
}

// Longest returns the holders for which a table has waited longest, and since when. It returns none if no table waits.
func (s *Snapshots) Longest() (holders []Holder, since time.Time) {
	for _, w := range s.waits {
		if len(w.holders) > 0 && (holders == nil || w.since.Before(since)) {
			holders, since = w.holders, w.since
		}
	}
	return holders, since
}
