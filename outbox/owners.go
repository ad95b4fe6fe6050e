package outbox

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/worker/probe"
)

// Owners is the SQL that lets several applications share the outbox table, by giving each row an owner. Run it after
// [Schema]. It is safe to run again, and while your application is sending or relaying.
//
// The owner is the setting pawl.app of the sender's connection, or else the application that [Tell] knows. Each relay
// registers its application in pawl_outbox_relays. It sends rows without an owner only if no other application is
// registered there.
const Owners = `ALTER TABLE pawl_outbox ADD COLUMN IF NOT EXISTS app text NOT NULL
	DEFAULT COALESCE(NULLIF(current_setting('pawl.app', true), ''), current_setting('pawl.sender', true), '');
CREATE INDEX IF NOT EXISTS pawl_outbox_app ON pawl_outbox (app, n);
CREATE TABLE IF NOT EXISTS pawl_outbox_relays (
	identity text PRIMARY KEY, -- of the data of the application
	app      text NOT NULL,
	since    timestamptz NOT NULL DEFAULT now(),
	seen     timestamptz NOT NULL DEFAULT now()
)`

const readShape = `SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'pawl_outbox'::regclass AND attname = 'app'),
	COALESCE(bool_and(has_table_privilege(to_regclass('pawl_outbox_relays'), p)), false) FROM unnest('{SELECT,INSERT,UPDATE}'::text[]) AS p`

// A namesake counts only if it has run beside this application, and within a minute: data that were deleted leave their row.
// A relay writes every 10 seconds, and at once to answer a newcomer.
const readRelays = `WITH own AS (SELECT since, seen FROM pawl_outbox_relays WHERE identity = $1)
SELECT COALESCE(string_agg(DISTINCT app, ', ') FILTER (WHERE app <> $2), ''),
	COALESCE(bool_or(app = $2 AND seen > (SELECT since FROM own) AND seen > now() - interval '1 minute'), false),
	COALESCE((SELECT seen FROM own) < greatest(max(since), now() - interval '10 seconds'), true)
FROM pawl_outbox_relays WHERE identity <> $1`

const enterRelay = `INSERT INTO pawl_outbox_relays (identity, app) VALUES ($1, $2) ON CONFLICT (identity) DO UPDATE SET seen = now()`

// share is the part of the table that belongs to an application.
type share struct {
	app       string
	hasOwners bool   // the statements of Owners have run
	entered   bool   // the relay's role may use pawl_outbox_relays
	others    string // the names of the other applications
}

// share enters the application among the relays, and returns its part of the table.
func (r *Relay) share(ctx context.Context) (s share, _ error) {
	s.app = probe.AppName(ctx)
	if err := r.db.QueryRowContext(ctx, readShape).Scan(&s.hasOwners, &s.entered); err != nil || !s.hasOwners || !s.entered {
		return s, err
	}
	origin, err := probe.Origin(ctx)
	if err != nil {
		return s, err
	}
	identity := origin.Derive("outbox", s.app).String()
	var namesake, due bool
	if err = r.db.QueryRowContext(ctx, readRelays, identity, s.app).Scan(&s.others, &namesake, &due); due {
		_, err = r.db.ExecContext(ctx, enterRelay, identity, s.app)
	}
	if namesake {
		err = cmp.Or(err, fmt.Errorf("two applications with the name %s relay this outbox, so their rows wait: "+
			"stop one, or give it its own name or its own schema", s.app))
	}
	return s, err
}

// rows returns the clauses FROM and WHERE for the rows of the share, and their arguments.
func (s share) rows() (clauses string, args []any) {
	switch {
	case !s.hasOwners:
		return `FROM pawl_outbox WHERE true`, nil
	case s.others == "":
		return `FROM pawl_outbox WHERE app IN ($1, '')`, []any{s.app}
	}
	return `FROM pawl_outbox WHERE app = $1`, []any{s.app}
}
