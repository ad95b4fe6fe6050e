//go:build packages

package database_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/database"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// statuses is a workflow that testdata has in the other languages. One helper inserts each word of STATUSES, and the run then waits.
func (w *Writer[Tx]) statuses(ctx context.Context, _ pawl.None) (bool, error) {
	for status := range strings.FieldsSeq(os.Getenv("STATUSES")) {
		_, err := database.TransactOn(ctx, w.db, "status", func(ctx context.Context, tx Tx, status string) (n int, err error) {
			err = w.query(ctx, tx, fmt.Sprintf("INSERT INTO entries (name) VALUES ('%s') RETURNING n", status)).Scan(&n)
			return n, err
		}, status)
		if err != nil {
			return false, err
		}
	}
	return pawl.Receive[bool](ctx, "go")
}

func TestATransactionFindsItsRecordByItsInput(t *testing.T) {
	eachDriver(t, []string{"go sql", "node pg", "python psycopg plain", "java jdbc"}, func(s site) {
		engine := "ENGINE=local:" + s.data + "?durability=process"
		program := s.start(engine, "STATUSES=paid")
		s.pawl("start", "statuses/a", "--engine", s.data, "--app", "main")
		s.eventually("the run waits", func() bool {
			return strings.Contains(s.pawl("invocations", "show", "statuses/a", "--engine", s.data, "--app", "main"), "waits for go")
		})
		program.Apply(system.KillGroup)
		program.Wait()
		s.start(engine, "STATUSES=accepted paid")
		s.pawl("offer", "statuses/a", "go", "true", "--engine", s.data, "--app", "main")
		s.parked("got a step of that name that no record fits")
		s.expect(rows, "1 paid")
	})
}
