package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/rules/sqlstate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// now() is the start of the transaction, so it tells whether this transaction has inserted the row. The update changes
// nothing, but it locks and returns a row that exists. The owner is a setting, since the table may lack that column (see Owners).
// Pawl records the transaction as done, so its commit must be flushed. The warning of replica.go has to reach the client.
const claimKey = `INSERT INTO pawl_transactions AS t (key, invocation, root, result)
SELECT $1::text, $2::text, $3::text, 'open' FROM set_config('pawl.owner', $4, true),
set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes,
set_config('client_min_messages', replace(current_setting('client_min_messages'), 'error', 'warning'), true) AS warns
ON CONFLICT (key) DO UPDATE SET root = t.root
RETURNING CASE WHEN result IS NULL THEN 'closed' WHEN result <> 'open' THEN 'committed' WHEN created = now() THEN 'new' ELSE 'open' END,
result, pg_current_xact_id()::text, current_setting('role'), current_setting('search_path')`

// The statement returns the settings of the application's code, and restores those of the claim. It finds no row if the
// code has ended the transaction that has claimed the key.
const swapSettings = `SELECT current_setting('role'), current_setting('search_path'), set_config('role', $1, true) || set_config('search_path', $2, true)
WHERE pg_current_xact_id()::text = $3`

// The code's settings return, since deferred triggers run with them at the commit.
const storeResult = `UPDATE pawl_transactions SET result = $1 WHERE key = $2 RETURNING set_config('role', $3, true) || set_config('search_path', $4, true)`

// The states of a row, which the package comment explains.
const (
	stateNew       = "new"
	stateCommitted = "committed"
	stateClosed    = "closed"
	stateOpen      = "open"
)

type settings struct{ role, searchPath string }

// keyRow is the row of a key, which the open transaction has locked.
type keyRow struct {
	tx       *control
	key      string
	state    string         // as it was found; never stateOpen
	result   sql.NullString // as it was found
	xid      string         // the id of this transaction
	settings settings       // with which the row can be written
}

func claim(ctx context.Context, c *control, key string) (*keyRow, error) {
	attempt := dispatch.From(ctx)
	request := attempt.Request()
	session := attempt.Worker().Session()
	r := &keyRow{tx: c, key: dispatch.KeyPrefix(session) + key}
	err := c.queryRow(ctx, claimKey, r.key, request.ID.String(), dispatch.KeyRoot(request).String(), dispatch.KeyOwner(session)).
		Scan(&r.state, &r.result, &r.xid, &r.settings.role, &r.settings.searchPath)
	if sqlstate.Of(err) == sqlstate.UndefinedTable {
		return nil, fmt.Errorf("create the table pawl_transactions, with database.Schema or pawl database create: %w", err)
	}
	if r.state == stateOpen {
		return nil, r.endedByCode()
	}
	return r, ownError("insert the key of the transaction", err)
}

// store writes the result. With "" it closes the key.
func (r *keyRow) store(ctx context.Context, result string) error {
	var code settings
	err := r.tx.queryRow(ctx, swapSettings, r.settings.role, r.settings.searchPath, r.xid).Scan(&code.role, &code.searchPath, new(string))
	if err == nil {
		err = r.tx.queryRow(ctx, storeResult, sql.NullString{String: result, Valid: result != ""}, r.key, code.role, code.searchPath).Scan(new(string))
	}
	if errors.Is(err, sql.ErrNoRows) || isEnded(err) && ctx.Err() == nil { // database/sql also ends a transaction with its context
		return r.endedByCode()
	}
	return ownError("store the result of the transaction", err)
}

func (r *keyRow) endedByCode() error {
	return fault(pawl.ErrBadMethod, fmt.Errorf("the code of the transaction has committed or rolled back: leave that to Pawl. "+
		"Then undo its statements by hand, delete the key %s from pawl_transactions, and resume the invocation", r.key))
}

// fault returns an error that parks the invocation.
func fault(code pawl.Code, err error) error {
	return &dispatch.ActionFault{Err: &pawl.Error{Code: code, Err: err}}
}
