package erasure

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Question names the engine.Question that has a worker erase results in each database of its process. See [Answer].
const Question = "erase-results"

// Result takes the place of an erased result in pawl_transactions. The row stays, since the transaction would commit again without it, as
// after a restore. The text is not JSON, so no release takes it for a value.
const Result = "erased"

const (
	idsAtOnce        = 5000 // in one statement, which reads the whole table
	databasePatience = 5 * time.Minute
)

// rows is the body of Question. It has no SQL, so a worker never runs text that another process has sent.
type rows struct{ Invocations, Keys []engine.ID }

// Answer returns a worker's answer to Question. The function runs a statement in each database, and returns their number.
func Answer(run func(ctx context.Context, statement string) (databases int, _ error)) dispatch.Answer {
	return func(ctx context.Context, c *dispatch.Worker, body []byte) ([]byte, error) {
		var x rows
		if err := json.Unmarshal(body, &x); err != nil {
			return nil, &engine.Error{Code: engine.ErrBadPayload, Err: err}
		}
		databases, err := run(ctx, x.statement(dispatch.KeyOwner(c.Session()), dispatch.KeyPrefix(c.Session())))
		if err != nil {
			return nil, err
		}
		return json.Marshal(databases)
	}
}

// statement has no parameters and no result, so each driver of each language can run it. A database that only has an outbox lacks the
// table, and a table may lack the column owner. A result without a value stays.
func (x *rows) statement(owner, prefix string) string {
	list := func(prefix string, ids []engine.ID) string {
		texts := []string{"''"}
		for _, id := range ids {
			texts = append(texts, "'"+prefix+id.String()+"'")
		}
		return strings.Join(texts, ",")
	}
	return fmt.Sprintf(`DO $$ BEGIN IF to_regclass('pawl_transactions') IS NOT NULL THEN
PERFORM set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true);
UPDATE pawl_transactions t SET result = '%[1]s' WHERE (invocation IN (%[2]s) OR root IN (%[2]s) OR key IN (%[3]s))
AND result NOT IN ('%[1]s', 'open', 'null', '{}') AND COALESCE(to_jsonb(t) ->> 'owner', '') IN ('', '%[4]s');
END IF; END $$`, Result, list("", x.Invocations), list(prefix, x.Keys), owner)
}

// eraseResults erases the results of the transactions of some invocations. Only workers reach those databases, so it returns an error if
// a type has run transactions, and no worker with that type has a database.
func eraseResults(ctx context.Context, s engine.Session, list []engine.Remain) error {
	var all rows
	unreached := map[string]bool{}
	for i := range list {
		if r := &list[i]; r.SharesID {
			all.Keys = append(all.Keys, r.Keys...)
		} else {
			all.Invocations = append(all.Invocations, r.ID)
		}
		unreached[list[i].Type] = true
	}
	if len(list) == 0 {
		return nil
	}
	reached := map[string]bool{} // the replicas of a program have the same types, and the same databases
	for _, m := range s.Members().All() {
		if !slices.ContainsFunc(m.Types, func(t engine.Type) bool { return !reached[t.Name] }) {
			continue
		}
		hasDatabase, err := all.ask(ctx, s, m.Name)
		if err != nil {
			return fmt.Errorf("nothing is erased yet, since the worker %s could not erase the results of transactions: %w", m.Name, err)
		}
		for i := 0; i < len(m.Types) && hasDatabase; i++ {
			reached[m.Types[i].Name] = true
			delete(unreached, m.Types[i].Name)
		}
	}
	for _, typ := range slices.Sorted(maps.Keys(unreached)) {
		if transacts, err := audit.IsTransacting(ctx, s, typ); err != nil {
			return err
		} else if transacts {
			return fmt.Errorf("nothing is erased yet, since %s keeps the results of transactions in your database, and no worker reaches that: "+
				"start a worker that hosts %[1]s and creates its Database when it starts, and then repeat the erasure", typ)
		}
	}
	return nil
}

// ask has one worker erase the rows. A worker that has left, or does not know the question, has no database.
func (x *rows) ask(ctx context.Context, s engine.Session, worker string) (hasDatabase bool, _ error) {
	for rest := *x; ; {
		var part rows
		part.Invocations, rest.Invocations = cut(rest.Invocations)
		part.Keys, rest.Keys = cut(rest.Keys)
		body, _ := json.Marshal(part) // numbers always encode
		bounded, cancel := context.WithTimeout(ctx, databasePatience)
		answer, err := s.Ask(bounded, &engine.Question{Worker: worker, Name: Question, Body: body})
		cancel()
		switch {
		case errors.Is(err, engine.ErrNotFound), errors.Is(err, engine.ErrNoMethod), err == nil && string(answer) == "0":
			return false, nil
		case err != nil || len(rest.Invocations)+len(rest.Keys) == 0:
			return err == nil, err
		}
	}
}

func cut(ids []engine.ID) (part, rest []engine.ID) {
	n := min(len(ids), idsAtOnce)
	return ids[:n], ids[n:]
}
