// Package databasecmd is pawl database, which creates and prunes Pawl's tables in the PostgreSQL of an application, and
// the relay of the outbox that pawl serve, dev and embed run.
package databasecmd

import (
	"database/sql"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/database"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/outbox"
)

const schema = database.Schema + ";\n\n" + database.Owners + ";\n\n" + outbox.Schema + ";\n\n" + outbox.Owners + ";\n"

type commands struct{ *cli.CLI }

// Commands returns the commands of this package.
func Commands(shared *cli.CLI) []*cobra.Command {
	c := &commands{shared}
	return []*cobra.Command{
		cli.Noun("database", "Create and prune the tables for transactions and the outbox in your own PostgreSQL",
			cli.Ignoring(c.schemaCommand(), cli.ApplicationFlags...), cli.Ignoring(c.createCommand(), cli.ApplicationFlags...), c.pruneCommand(),
			cli.Ignoring(c.engineTablesCommand(), cli.ApplicationFlags...)),
	}
}

func (c *commands) schemaCommand() *cobra.Command {
	return &cobra.Command{
		Use: "schema", Short: "Print the statements that create the tables, for your migrations", Args: cli.Args(0, 0),
		Example: "  pawl database schema > migrations/pawl.sql",
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprint(c.Out, schema)
			return err
		},
	}
}

func (c *commands) createCommand() *cobra.Command {
	return &cobra.Command{
		Use: "create URL", Short: "Create the tables for transactions and the outbox, or add what they lack", Args: cli.Args(1, 1),
		Example: "  PGPASSWORD=... pawl database create postgres://shop@db/shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			db, err := Open(args[0])
			if err != nil {
				return err
			}
			defer db.Close()
			if _, err := db.ExecContext(cmd.Context(), schema); err != nil {
				return fmt.Errorf("create the tables: %w", err)
			}
			return nil
		},
	}
}

func (c *commands) engineTablesCommand() *cobra.Command {
	var forSubscriber bool
	cmd := &cobra.Command{
		Use: "engine-tables URL", Short: "Print the statements for the engine's tables in a database with logical replication", Args: cli.Args(1, 1),
		Long: `Print the statements for the engine's tables in a database with logical replication. A subscriber
needs each table before the publisher has it, so Pawl does not create those tables by itself.
The URL is that of the engine. The output begins with the order of the steps.`,
		Example: "  pawl database engine-tables 'postgres://shop@db/shop?schema=pawl' --subscriber | psql -h copy shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			u, err := engine.ParseURL(args[0])
			if err != nil {
				return cli.Usagef("%v", err)
			}
			script, err := leader.MissingTables(cmd.Context(), u, c.GuestOptions(), forSubscriber)
			if err == nil {
				_, err = fmt.Fprint(c.Out, script)
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&forSubscriber, "subscriber", false, "print the statements for a subscriber, whose tables begin empty")
	return cmd
}

// Open returns a pool for the URL of a database. It does not connect yet.
func Open(url string) (*sql.DB, error) {
	cfg, err := parseURL(url)
	if err != nil {
		return nil, cli.Usagef("name the database as postgres://USER@HOST:PORT/NAME: %v", err)
	}
	cfg.DefaultQueryExecMode = pgx.QueryExecModeExec // a pooler such as PgBouncer may not keep prepared statements
	return stdlib.OpenDB(*cfg), nil
}
