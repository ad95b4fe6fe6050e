package databasecmd

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// pageRows is how many rows are read, and deleted, by one statement.
const pageRows = 1000

// deleteKeys names the owner, so that the trigger of database.Owners trusts the deletion of its rows.
const deleteKeys = `DELETE FROM pawl_transactions USING set_config('pawl.owner', $2, true) WHERE key = ANY ($1)`

func (c *commands) pruneCommand() *cobra.Command {
	var older string
	var dryRun, unowned bool
	cmd := &cobra.Command{
		Use: "prune URL", Short: "Delete the rows of pawl_transactions that are no longer needed", Args: cli.Args(1, 1),
		Long: `Delete the rows of pawl_transactions that are no longer needed. Each row is the key by which
Pawl knows that a transaction committed, and keeps it from running twice.

It asks the running application about each row of pawl_transactions. A row stays while the
invocation that wrote it, a caller that may repeat that invocation, or its undo is pending or
parked, and for the time of --older after their end. Choose a time that is longer than the age of
any backup of Pawl that you may restore, and than a stopped process may take to wake up.

It deletes only rows that name this application as their owner, since it cannot know whether
another one still needs a row. Rows have no owner if the table lacks that column, which
pawl database create adds, or if an earlier release has written them. If no other application
has ever used the table, --unowned prunes those rows too. A revert whose row it may have
deleted then parks its undo.`,
		Example: "  pawl database prune postgres://shop@db/shop --older 30d",
		RunE: func(cmd *cobra.Command, args []string) error {
			age, err := human.Duration(older)
			if err != nil || age <= 0 {
				return cli.Usagef("--older %s: write a time of more than 0, such as 7d or 12h", older)
			}
			db, err := Open(args[0])
			if err != nil {
				return err
			}
			defer db.Close()
			return c.With(cmd, func(app *client.Client) error {
				p := &pruner{db: db, app: app, before: time.Now().Add(-age), dryRun: dryRun, unowned: unowned}
				run := func() error { return p.run(cmd.Context()) }
				if dryRun {
					err = run()
				} else {
					err = c.Recorded(cmd.Context(), app, "prune", map[string]string{"older": older, "unowned": strconv.FormatBool(unowned)}, run)
				}
				if err != nil {
					return fmt.Errorf("prune pawl_transactions, after %d keys: %w", p.Deleted, err)
				}
				return c.showPruned(p)
			})
		},
	}
	cmd.Flags().StringVar(&older, "older", "7d", "how long a key stays after the end of its invocations")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "count the keys, and delete none")
	cmd.Flags().BoolVar(&unowned, "unowned", false, "treat the rows without an owner as this application's, and prune them too")
	return cmd
}

func (c *commands) showPruned(p *pruner) error {
	if c.Format == "json" || c.Format == "jsonl" {
		return c.JSON(p, "")
	}
	verb := "deleted"
	if p.dryRun {
		verb = "would delete"
	}
	_, err := fmt.Fprintf(c.Out, "%s %d key(s); %d older key(s) are still needed\n", verb, p.Deleted, p.Needed)
	if p.Foreign > 0 {
		fmt.Fprintf(c.Errs, "%d older key(s) of other applications stay\n", p.Foreign)
	}
	if p.Unowned > 0 {
		fmt.Fprintf(c.Errs, "%d older key(s) without an owner stay: run pawl database create, so that new keys get one. "+
			"If no other application has used this table, prune these with --unowned\n", p.Unowned)
	}
	return err
}

// pruner is one run of the command. Its exported fields are the result.
type pruner struct {
	Deleted int `json:"deleted"`
	Needed  int `json:"needed"`  // rows that are old enough, and stay
	Foreign int `json:"foreign"` // such rows of other applications
	Unowned int `json:"unowned"` // such rows without an owner

	db     *sql.DB
	app    *client.Client
	before time.Time
	dryRun bool
	// owner is that of the application. With unowned, rows without one are its rows too.
	owner   string
	unowned bool
	held    map[string]bool // the roots of pending calls, and the keys that pending undos take back
}

type keyRow struct{ Key, Invocation, Root, Owner string }

func (p *pruner) run(ctx context.Context) error {
	about, err := p.app.Workers(ctx)
	if err != nil {
		return err
	}
	p.owner = about.Owner
	if err := errors.Join(p.checkTrigger(ctx), p.listHeld(ctx)); err != nil {
		return err
	}
	for after := ""; ; {
		rows, err := p.page(ctx, after)
		if err != nil || len(rows) == 0 {
			return err
		}
		if err := p.prune(ctx, rows); err != nil {
			return err
		}
		after = rows[len(rows)-1].Key
	}
}

// checkTrigger returns an error if the deletion of rows without an owner would leave no note for the reverts of other applications.
func (p *pruner) checkTrigger(ctx context.Context) error {
	if !p.unowned || p.dryRun {
		return nil
	}
	var exists bool
	err := p.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'pawl_transactions'::regclass AND tgname = 'note_pruned')`).Scan(&exists)
	if err == nil && !exists {
		return errors.New("--unowned needs the trigger that notes such deletions: run pawl database create first")
	}
	return err
}

// listHeld finds the invocations whose ids no row names: the repetition of a call that is parked after the end of its
// caller, and the report of an unused effect, whose resume sends the undo.
func (p *pruner) listHeld(ctx context.Context) error {
	p.held = map[string]bool{}
	for in, err := range p.app.Invocations(ctx, client.Filter{Status: "queued,running,waiting,retrying,parked"}, 0) {
		if err != nil {
			return err
		}
		p.held[in.Root], p.held[in.Undoes] = true, true
	}
	return nil
}

// page returns the old rows that follow a key. It reads the owner by way of JSON, since the table may lack that column.
func (p *pruner) page(ctx context.Context, after string) (page []keyRow, _ error) {
	rows, err := p.db.QueryContext(ctx,
		`SELECT key, invocation, root, COALESCE(to_jsonb(t) ->> 'owner', '') FROM pawl_transactions t
		WHERE key > $1 AND created < $2 ORDER BY key LIMIT $3`, after, p.before, pageRows)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var r keyRow
		if err := rows.Scan(&r.Key, &r.Invocation, &r.Root, &r.Owner); err != nil {
			return nil, err
		}
		page = append(page, r)
	}
	return page, rows.Err()
}

func (p *pruner) prune(ctx context.Context, rows []keyRow) error {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r keyRow) bool { return !p.claims(r) })
	var keys []string
	for _, r := range rows {
		needed, err := p.needed(ctx, r)
		if err != nil {
			return err
		}
		if !needed {
			keys = append(keys, r.Key)
		}
	}
	if !p.dryRun && len(keys) > 0 {
		if _, err := p.db.ExecContext(ctx, deleteKeys, keys, p.owner); err != nil {
			return err
		}
	}
	p.Deleted, p.Needed = p.Deleted+len(keys), p.Needed+len(rows)-len(keys)
	return nil
}

// claims reports whether a row belongs to the application, and counts it if not.
func (p *pruner) claims(r keyRow) bool {
	switch {
	case r.Owner == "" && !p.unowned:
		p.Unowned++
	case r.Owner != "" && r.Owner != p.owner:
		p.Foreign++
	default:
		return true
	}
	return false
}

// needed reports whether an invocation may need a row. It asks for the undo last, since the record that ends an
// invocation also sends its undos.
func (p *pruner) needed(ctx context.Context, r keyRow) (bool, error) {
	if p.held[r.Root] || p.held[r.Key] {
		return true, nil
	}
	key, err := engine.ParseID(r.Key)
	if err != nil {
		return false, fmt.Errorf("a row that Pawl has not written: %w", err)
	}
	for _, id := range slices.Compact([]string{r.Invocation, r.Root, dispatch.UndoID(key).String()}) {
		in, err := p.app.Invocation(ctx, id)
		if problem, ok := errors.AsType[*v1.Problem](err); ok && problem.Code == engine.ErrNotFound {
			continue
		}
		if err != nil {
			return false, err
		}
		if in.Status == engine.StatusParked || in.Ended.IsZero() || in.Ended.After(p.before) {
			return true, nil
		}
	}
	return false, nil
}
