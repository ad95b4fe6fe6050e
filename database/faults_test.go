//go:build packages

package database_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

const (
	rows         = "SELECT string_agg(n || ' ' || name, ', ' ORDER BY n) FROM entries"
	takenBack    = "SELECT string_agg(n::text, ', ') FROM taken_back"
	waitsForGate = "EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory')"
	waitsForKey  = "EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'transactionid')"
)

// eachDriver runs a test for each driver.
func eachDriver(t *testing.T, drivers []string, test func(s site)) {
	t.Parallel()
	server := startPostgres(t)
	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			test(newSite(t, server, driver))
		})
	}
}

// 600 flows each insert one row with a plain INSERT. Each of five kills ends the program and its engine at a moment at
// which a transaction has committed, and the program has not heard of it. The flows begin in the outbox.
func TestSixHundredFlowsUnderFiveKills(t *testing.T) {
	eachDriver(t, []string{"go sql", "node pg", "python psycopg async", "java jdbc"}, func(s site) {
		job, err := json.Marshal(Job{SQL: "INSERT INTO entries (name) VALUES ('flow #') RETURNING n"})
		s.must(err)
		s.exec(`INSERT INTO pawl_outbox (type, id, method, input)
			SELECT 'Writer', i::text, $1, replace($2, '#', i::text)::json FROM generate_series(1, 600) AS i`, s.method("write"), string(job))
		env := []string{"ENGINE=local:" + s.data + "?durability=process", "OUTBOX=" + s.url}
		for range 5 {
			lost := s.proxy.lose(commitAnswer, 80, true)
			program := s.start(env...)
			s.await(lost)
			program.Apply(system.KillGroup)
			program.Wait()
		}
		s.proxy.fault.Store(nil)
		s.start(env...)
		s.until("NOT EXISTS (TABLE pawl_outbox)")
		s.settle()
		s.expect("SELECT count(*) || ' rows of ' || count(DISTINCT name) || ' flows' FROM entries", "600 rows of 600 flows")
	})
}

func (s site) await(event <-chan struct{}) {
	s.Helper()
	select {
	case <-event:
	case <-time.After(rig.Patience):
		s.Fatal("the fault does not strike")
	}
}

// writes requires that a job succeeds with the row of one run of its statement, which is then the only row.
func (s site) writes(job Job) (run int) {
	s.Helper()
	run, err := s.outcome(s.begin("a", "write", job))
	s.must(err)
	s.expect("SELECT string_agg(n::text, ', ') FROM entries", fmt.Sprint(run))
	return run
}

func (s site) writesInRun(want int, job Job) {
	s.Helper()
	if run := s.writes(job); run != want {
		s.Errorf("run %d of the statement has committed, want run %d", run, want)
	}
}

// fails requires that a job ends with an error, and waits for its undo.
func (s site) fails(job Job, text string) *v1.Problem {
	s.Helper()
	_, err := s.outcome(s.begin("a", "write", job))
	problem, ok := errors.AsType[*v1.Problem](err)
	if !ok || !strings.Contains(err.Error(), text) {
		s.Fatalf("got %v, want an error with %q", err, text)
	}
	s.settle()
	return problem
}

// closeGate takes the advisory lock 1.
func (s site) closeGate() (open func()) {
	tx, err := s.db.BeginTx(s.Context(), nil)
	s.must(err)
	_, err = tx.ExecContext(s.Context(), "SELECT pg_advisory_xact_lock(1)")
	s.must(err)
	return func() { s.must(tx.Rollback()) }
}

func TestFaults(t *testing.T) {
	eachDriver(t, drivers, func(s site) {
		server := s.serve()
		program := s.host()
		run := func(name string, test func(s site)) {
			if s.Failed() { // the database may be in any state
				return
			}
			s.Run(name, func(t *testing.T) {
				s := site{t, s.installation}
				s.reset()
				test(s)
			})
		}
		for _, c := range slices.Concat(faults, outcomes, prunes) {
			run(c.name, c.test)
		}
		run("an undo waits for a commit that is under way", func(s site) {
			open := s.closeGate()
			id := s.begin("a", "write", Job{SQL: insert("gated", "true")})
			s.until(waitsForGate)
			program.Kill()
			_, err := s.app.Cancel(s.Context(), id, v1.Cancel{})
			s.must(err)
			program = s.host()
			s.until(waitsForKey)
			open()
			s.settle()
			s.expect(rows, "")
			s.expect(takenBack, "1")
		})
		run("a fenced attempt still runs", func(s site) {
			open := s.closeGate()
			id := s.begin("a", "write", Job{SQL: insert("x", "pg_advisory_xact_lock(1) IS NOT NULL")})
			s.until(waitsForGate)
			program.Apply(system.Pause)
			server.Kill()
			s.serve()
			s.host()
			s.until(waitsForKey)
			open() // not earlier, since the signal stops the threads of a program one by one, and the others could commit
			program.Apply(system.Resume)
			n, err := s.outcome(id)
			s.must(err)
			s.until("NOT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction')")
			s.expect(rows, fmt.Sprint(n, " x"))
		})
		run("the table is missing", func(s site) {
			s.exec("ALTER TABLE pawl_transactions RENAME TO hidden")
			s.begin("a", "write", Job{SQL: insert("x", "true"), Attempts: 1})
			s.parked("pawl database create")
		})
	})
}

type testCase struct {
	name string
	test func(s site)
}

var faults = []testCase{
	{"the answer to the commit is lost", func(s site) {
		lost := s.proxy.lose(commitAnswer, 0, false)
		s.writesInRun(1, Job{SQL: insert("x", "true")})
		s.await(lost)
		s.expect("SELECT last_value FROM runs", "1")
	}},
	{"the connection breaks in a statement", func(s site) {
		s.proxy.lose("a notice", 0, false)
		s.writesInRun(2, Job{SQL: insert("x", "notice()")})
	}},
	{"the server ends the connection", func(s site) {
		s.writesInRun(2, Job{SQL: insert("x", "CASE run WHEN 1 THEN pg_terminate_backend(pg_backend_pid()) ELSE true END")})
	}},
	{"a statement times out", func(s site) {
		if s.writes(Job{SQL: insert("x", "pg_sleep(CASE run WHEN 1 THEN 0.7 ELSE 0 END) IS NOT NULL"), Timeout: 0.5}) == 1 {
			s.Error("the late try has committed")
		}
	}},
	{"a commit times out", func(s site) {
		open := s.closeGate()
		id := s.begin("a", "write", Job{SQL: insert("gated", "true"), Timeout: 0.5})
		s.until("EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND waitstart < now() - interval '0.6 s' AND database = " +
			"(SELECT oid FROM pg_database WHERE datname = current_database())) OR (SELECT last_value > 1 FROM runs)")
		open()
		n, err := s.outcome(id)
		s.must(err)
		s.expect(rows, fmt.Sprint(n, " gated"))
	}},
	{"serializable transactions conflict", func(s site) {
		open := s.closeGate() // all begin before the first commits
		var ids []string
		for i := range 6 {
			const count = "UPDATE counter SET n = n + 1 WHERE pg_advisory_xact_lock(least(nextval('runs'), 1)) IS NOT NULL RETURNING n"
			ids = append(ids, s.begin(fmt.Sprint(i), "write", Job{SQL: count, Strict: true}))
		}
		s.until("last_value >= 6 FROM runs")
		open()
		sum := 0
		for _, id := range ids {
			n, err := s.outcome(id)
			s.must(err)
			sum += n
		}
		s.expect("SELECT sum(i) FROM counter, generate_series(1, n) AS i WHERE n = 6", fmt.Sprint(sum))
		s.expect("SELECT last_value > 6 FROM runs", "true")
	}},
	{"conflicts outlast a try", func(s site) {
		s.writesInRun(13, Job{SQL: insert("x", "CASE WHEN run <= 12 THEN conflict() ELSE true END"), Attempts: 2})
	}},
	{"a refusal after a conflict is not in doubt", func(s site) {
		if s.fails(Job{SQL: insert("x", "CASE run WHEN 1 THEN conflict() ELSE true END"), Ending: "refuse"}, "refused").OutcomeUnknown {
			s.Error("it is in doubt")
		}
		s.expect(rows, "")
		s.expect("SELECT count(*) FROM pawl_transactions", "0")
	}},
	{"a violated constraint is not tried again", func(s site) {
		s.isRejected(Job{SQL: insert("forbidden", "true")}, "violates check constraint")
		s.expect("SELECT last_value FROM runs", "1")
		s.expect(takenBack, "")
	}},
	{"a commit that is refused is not tried again", func(s site) {
		s.isRejected(Job{SQL: insert("tenant", "true")}, "") // its deferred trigger fails
		s.expect("SELECT last_value FROM runs", "1")
		s.expect(rows, "")
	}},
	{"a key names its application", func(s site) {
		s.writes(Job{SQL: insert("x", "true")})
		about, err := s.app.Workers(s.Context())
		s.must(err)
		s.expect("SELECT DISTINCT owner FROM pawl_transactions WHERE owner <> ''", about.Owner)
	}},
	{"an undo whose answer is lost runs once", func(s site) {
		lost := s.proxy.lose(commitAnswer, 1, false)
		s.fails(Job{SQL: insert("x", "true"), Ending: "fail"}, "failed")
		s.await(lost)
		s.expect(rows, "")
		s.expect(takenBack, "1")
	}},
	{"an undo finds a commit in doubt", func(s site) {
		s.proxy.lose(commitAnswer, 0, false)
		if !s.fails(Job{SQL: insert("x", "true"), Attempts: 1}, "give up").OutcomeUnknown {
			s.Error("it is not in doubt")
		}
		s.expect(rows, "")
		s.expect(takenBack, "1")
	}},
	{"an undo closes a key without a commit", func(s site) {
		s.proxy.lose("a notice", 0, false)
		s.fails(Job{SQL: insert("x", "notice()"), Attempts: 1}, "give up")
		s.expect(takenBack, "")
		s.expect("SELECT count(*) FROM pawl_transactions WHERE result IS NULL AND key <> invocation", "1") // the other row is the receipt
	}},
	{"the outbox tells only after a commit", func(s site) {
		s.fails(Job{SQL: "SELECT 0 AS n", Ending: "tell, refuse"}, "refused")
		s.proxy.lose(commitAnswer, 0, false)
		s.tells()
		s.expect(rows, "1 noted")
	}},
	{"a released outbox works, and its migration gives rows their owner", func(s site) {
		s.exec("ALTER TABLE pawl_outbox DROP COLUMN app; DROP TABLE pawl_outbox_relays")
		s.tells()
		s.pawl("database", "create", s.url)
		s.exec("INSERT INTO pawl_outbox_relays VALUES ('other', 'other')") // rows without an owner would wait
		s.tells()
		s.expect(rows, "1 noted, 2 noted")
	}},
	{"the row names the caller that may repeat the call", func(s site) {
		id := s.begin("a", "forward", Job{SQL: insert("x", "true")})
		_, err := s.outcome(id)
		s.must(err)
		s.expect("SELECT root FROM pawl_transactions WHERE invocation <> root", id)
	}},
}
