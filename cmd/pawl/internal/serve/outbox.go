package serve

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/cmd/pawl/internal/databasecmd"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/sqlstate"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

const outboxHelp = "the `URL` of your PostgreSQL, whose table pawl_outbox this process relays; default $PAWL_OUTBOX"

// firstConnection is how long a database that does not answer may delay the start.
const firstConnection = 5 * time.Second

// openOutbox returns the database that a flag or PAWL_OUTBOX names, or nil. Its connections end with the process.
func (c *commands) openOutbox(ctx context.Context, flag string) (*sql.DB, error) {
	url := cmp.Or(flag, c.Getenv("PAWL_OUTBOX"))
	if url == "" {
		return nil, nil
	}
	db, err := databasecmd.Open(url)
	if err != nil {
		return nil, cli.Usagef("the outbox: %v", err)
	}
	ctx, cancel := context.WithTimeout(ctx, firstConnection)
	defer cancel()
	if err := db.PingContext(ctx); sqlstate.Of(err) == sqlstate.UndefinedObject { // any other error may pass, and the relay reports it
		return nil, cli.Usagef("the outbox: remove the option that PostgreSQL does not know from the URL: %v", err)
	}
	return db, nil
}

// checkOwnerRelays returns an error if another process has dir open, and relays no outbox. The parent's rows would
// otherwise wait unnoticed.
func checkOwnerRelays(ctx context.Context, dir string) error {
	owner, err := client.Open(dir)
	if err != nil {
		return nil // opening the engine reports a bad directory
	}
	defer owner.Close()
	if types, err := owner.Types(ctx); err == nil && !cli.IsHosted(databasecmd.RelayType, types) {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf(
			"another process has %s open, and relays no outbox: give that process the outbox, with --outbox, PAWL_OUTBOX or the option of its package", dir)}
	}
	return nil
}
