package main

import (
	"context"
	"fmt"
	"math"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/bench/internal/worker"
)

// age is the numbers of runs that a database holds before the measurement.
type age struct{ ended, waiting int }

func (a age) String() string { return fmt.Sprintf("%d ended and %d waiting runs", a.ended, a.waiting) }

// byRunning runs all orders, in ten parts, so that the waiting runs lie among the ended ones.
func (a age) byRunning(p program, url string) error {
	f, err := startFleet(p, url, 1)
	if err != nil {
		return err
	}
	defer f.stop()
	const parts, clients = 10, 512
	for i := range parts {
		fmt.Fprintf(os.Stderr, "making %v: part %d of %d\n", a, i+1, parts)
		share := func(n int) int { return n*(i+1)/parts - n*i/parts }
		for _, t := range []worker.Task{{Clients: clients, Orders: share(a.waiting), Unpaid: true}, {Clients: clients, Orders: share(a.ended)}} {
			if t.Orders == 0 {
				continue
			}
			if _, err := f.do(t); err != nil {
				return err
			}
		}
	}
	return nil
}

// byCopying runs a few orders on DBOS and copies their rows, since running a million would take hours. The waiting
// copies belong to a worker that has ended. So they cost DBOS no thread and no polling, which favors DBOS.
func (a age) byCopying(ctx context.Context, p program, url string) error {
	fmt.Fprintf(os.Stderr, "making %v of DBOS\n", a)
	f, err := startFleet(p, url, 1)
	if err != nil {
		return err
	}
	if _, err = f.do(worker.Task{Clients: 1, Orders: 1, Unpaid: true}); err == nil {
		_, err = f.do(worker.Task{Clients: 1, Orders: 10}) // meanwhile the unpaid order reaches its wait
	}
	f[0].Kill()
	if err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }() // no transaction is open
	for _, statement := range []string{
		`SET session_replication_role = replica`, // without triggers and checks of foreign keys
		fmt.Sprintf(copyRun, "SUCCESS", a.ended, math.MaxInt64/int64(a.ended+1)),
		fmt.Sprintf(copyRun, "PENDING", a.waiting, math.MaxInt64/int64(a.waiting+1)),
		`VACUUM ANALYZE`,
	} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return fmt.Errorf("copy the runs of DBOS: %w", err)
		}
	}
	return nil
}

// copyRun copies the rows of one run in all tables of DBOS. Its arguments are the status of the run, the number of
// copies, and the distance between their ids, which spread over the range of the workers' ids.
const copyRun = `DO $$
DECLARE
	original text;
	t record;
BEGIN
	SELECT workflow_uuid INTO STRICT original FROM dbos.workflow_status WHERE status = '%[1]s' LIMIT 1;
	FOR t IN
		SELECT table_name,
			min(column_name::text) FILTER (WHERE column_name IN ('workflow_uuid', 'destination_uuid')) AS id_column,
			string_agg(CASE WHEN column_name IN ('workflow_uuid', 'destination_uuid', 'message_uuid')
				THEN 'copy_id' ELSE quote_ident(column_name) END, ', ' ORDER BY ordinal_position) AS columns
		FROM information_schema.columns WHERE table_schema = 'dbos' GROUP BY table_name
	LOOP
		CONTINUE WHEN t.id_column IS NULL;
		EXECUTE format('INSERT INTO dbos.%%1$I SELECT %%2$s FROM dbos.%%1$I,
			(SELECT lpad(to_hex(n * %[3]d), 16, ''0'') || ''%.1[1]s'' AS copy_id FROM generate_series(1, %[2]d) n) ids
			WHERE %%3$I = $1 ORDER BY copy_id', t.table_name, t.columns, t.id_column) USING original;
	END LOOP;
END $$`
