package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// looksPerExamination spaces the examinations, which may read the whole table.
const looksPerExamination = 20

// watch keeps an invocation of Check pending while something is wrong. The engine reports that invocation like any
// other that keeps failing: in its problems, metrics and alerts.
func (r *Relay) watch(ctx context.Context) {
	for looks := ctx.Err() == nil; looks; looks = backoff.Sleep(ctx, looksPerExamination*r.Every) == nil {
		if r.failing.Load() || r.examine(ctx) != nil {
			_, _ = pawl.Call(ctx, pawl.Actor[*mover]("watch"), (*mover).Check, pawl.None{}) // after an error, the next round calls again
		}
	}
}

// Check asks for retries until rows move, and none is left behind.
func (m *mover) Check(ctx context.Context, _ pawl.None) (pawl.None, error) {
	_, err := m.relay.look(ctx)
	if err == nil {
		err = m.relay.examine(ctx)
	}
	if err != nil {
		return pawl.None{}, pawl.Retry(fmt.Errorf("relay the outbox: %w", err))
	}
	return pawl.None{}, nil
}

// examine returns an error if the table has rows that no relay will send.
func (r *Relay) examine(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	s, err := r.share(ctx)
	if err != nil {
		return err
	}
	own, args := s.rows()
	var rejected sql.NullString
	if err := r.db.QueryRowContext(ctx, `SELECT min(error) `+own, args...).Scan(&rejected); err != nil {
		return err
	}
	switch {
	case rejected.Valid:
		return fmt.Errorf("a row cannot be sent: delete it, or correct it and set its error to NULL: %s", rejected.String)
	case !s.hasOwners:
		return nil
	case !s.entered:
		return errors.New("the relay cannot learn of other applications: grant its role SELECT, INSERT and UPDATE on pawl_outbox_relays")
	}
	return r.examineOwners(ctx, s)
}

func (r *Relay) examineOwners(ctx context.Context, s share) error {
	var stray sql.NullString
	err := r.db.QueryRowContext(ctx, `SELECT max(app) FROM pawl_outbox WHERE app NOT IN (SELECT app FROM pawl_outbox_relays)`).Scan(&stray)
	switch {
	case stray.String != "":
		return fmt.Errorf("rows wait for the application %s, which has no relay: start one, or correct the sender's PAWL_APP and the rows' column app", stray.String)
	case stray.Valid && s.others != "":
		return fmt.Errorf("rows without an owner wait, since %s shares the table with %s: set the sender's PAWL_APP or pawl.app, and the rows' column app; "+
			"or delete an application that is gone from pawl_outbox_relays", s.app, s.others)
	}
	return err
}
