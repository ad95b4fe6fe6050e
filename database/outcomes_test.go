//go:build packages

package database_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

const (
	runs        = "SELECT last_value FROM runs"
	endedByCode = "has committed or rolled back"
)

// outcomes are the cases in which the application's code, and not a failure, hides the outcome of a transaction.
var outcomes = []testCase{
	{"code that commits parks, also after a resume", func(s site) {
		s.begin("a", "write", Job{SQL: insert("x", "true"), Ending: "commit"})
		s.resume(s.parked(endedByCode))
		s.skip(s.parked(endedByCode))
		s.expect(rows, "1 x")
	}},
	{"code that commits and refuses parks", func(s site) {
		s.begin("a", "write", Job{SQL: insert("x", "true"), Ending: "commit, refuse"})
		s.skip(s.parked(endedByCode))
		s.expect(rows, "1 x")
	}},
	{"a revert that finds an open key parks until the row is deleted", func(s site) {
		s.begin("a", "write", Job{SQL: insert("x", "true"), Ending: "commit"})
		s.skipKeepingKeys(s.parked(endedByCode))
		undo := s.parked(endedByCode)
		s.exec("DELETE FROM pawl_transactions")
		s.resume(undo)
		s.settle()
		s.expect(takenBack, "")
	}},
	{"a revert that commits runs once", func(s site) {
		s.begin("commits", "write", Job{SQL: insert("x", "true"), Ending: "fail"})
		s.resume(s.parked(endedByCode))
		s.skip(s.parked(endedByCode))
		s.expect(takenBack, "1")
	}},
	{"a revert finishes the work that its code returns", func(s site) {
		_, _ = s.outcome(s.begin("lazy", "write", Job{SQL: insert("x", "true"), Ending: "fail"}))
		s.settle()
		s.expect(takenBack, "1")
	}},
	{"a second revert parks", func(s site) {
		s.begin("twice", "write", Job{SQL: insert("x", "true"), Ending: "fail"})
		s.skip(s.parked("another revert"))
		s.expect(takenBack, "1")
	}},
	{"two reverts skip a transaction that has not committed", func(s site) {
		s.proxy.lose("a notice", 0, false)
		_, _ = s.outcome(s.begin("twice", "write", Job{SQL: insert("x", "notice()"), Attempts: 1}))
		s.settle()
		s.expect(takenBack, "")
	}},
	{"the handle dies with the code", func(s site) {
		s.fails(Job{SQL: insert("x", "true"), Ending: "refuse", Late: insert("late", "true")}, "refused")
		s.expect(runs, "1")
	}},
	{"an unheeded statement commits", func(s site) {
		_, err := s.outcome(s.begin("a", "write", Job{SQL: insert("x", "true"), Unheeded: insert("y", "true")}))
		s.must(err)
		s.expect(rows, "1 x, 2 y")
	}},
	{"an unheeded statement that fails is an error", func(s site) {
		s.begin("a", "write", Job{SQL: insert("x", "true"), Unheeded: insert("forbidden", "true"), Attempts: 1})
		s.skip(s.parked(""))
		s.expect(rows, "")
		s.expect(runs, "2")
	}},
	{"the role and the search path of the code last until the commit", func(s site) {
		s.writesInRun(1, Job{SQL: insert("tenant", "set_config('role', 'pg_monitor', true) || set_config('search_path', 'tenant', true) <> ''")})
	}},
	{"each SQLSTATE has the class that the guide gives it", func(s site) {
		guide, err := os.ReadFile("../docs/reference/database.md")
		s.must(err)
		table := regexp.MustCompile(`(?m)^\| (conflict|outage|overload|final) \|(.*)`).FindAllStringSubmatch(string(guide), -1)
		if len(table) != 4 {
			s.Fatalf("the guide has %d classes", len(table))
		}
		for _, row := range table {
			for _, prefix := range regexp.MustCompile("`([0-9P]+)…?`").FindAllStringSubmatch(row[2], -1) {
				if state := (prefix[1] + "000")[:5]; s.classOf(state) != row[1] {
					s.Errorf("%s is %s, want %s", state, s.classOf(state), row[1])
				}
			}
		}
	}},
}

// classOf raises an SQLSTATE in the first run of a transaction, and in that of a plain action. Each has one attempt.
func (s site) classOf(state string) string {
	endings := s.endingOf("write", state) + ", " + s.endingOf("plain", state)
	classes := map[string]string{"done, given up": "conflict", "given up, given up": "outage", "given up, parked": "overload", "parked, parked": "final"}
	return cmp.Or(classes[endings], endings)
}

func (s site) endingOf(method, state string) string {
	s.reset()
	job := Job{SQL: insert("x", fmt.Sprintf("CASE run WHEN 1 THEN fail('%s') ELSE true END", state)), Attempts: 1}
	id := s.begin("a", method, job)
	if s.stops(id).Status == engine.StatusParked {
		s.skip(id)
		return "parked"
	}
	_, err := s.outcome(id)
	switch s.settle(); {
	case err == nil:
		return "done"
	case strings.Contains(err.Error(), "give up"):
		return "given up"
	}
	return "failed"
}

// stops waits until an invocation has ended or is parked.
func (s site) stops(id string) (in v1.Invocation) {
	s.Helper()
	s.eventually("the invocation stops", func() bool {
		var err error
		in, err = s.app.Invocation(s.Context(), id)
		s.must(err)
		return slices.Contains([]engine.Status{engine.StatusDone, engine.StatusFailed, engine.StatusParked}, in.Status)
	})
	return in
}

// isRejected requires that the database's error, which the code does not catch, parks a job without a doubt. It then skips that job.
func (s site) isRejected(job Job, text string) {
	s.Helper()
	in := s.stops(s.begin("a", "write", job))
	problem, err := json.Marshal(in.Error) // an ORM has the database's words in a cause, or in a later line
	s.must(err)
	if in.Status != engine.StatusParked || !strings.Contains(string(problem), text) || len(in.Doubts) > 0 {
		s.Fatalf("the job is %s with %s and the doubts %v, want it parked with %q", in.Status, problem, in.Doubts, text)
	}
	s.skipKeepingKeys(in.ID)
	s.settle()
}

// parked waits for a parked invocation, whose error must have a text, and returns its id.
func (s site) parked(text string) (id string) {
	s.Helper()
	s.eventually("an invocation is parked", func() bool {
		for in, err := range s.app.Invocations(s.Context(), client.Filter{Status: string(engine.StatusParked)}, 1) {
			s.must(err)
			if id = in.ID; !strings.Contains(in.LastError, text) {
				s.Fatalf("%s is parked with %q, want %q", in.Method, in.LastError, text)
			}
		}
		return id != ""
	})
	return id
}

func (s site) resume(id string) {
	_, err := s.app.Resume(s.Context(), id, v1.Resume{})
	s.must(err)
}

func (s site) skip(id string) {
	s.exec("DELETE FROM pawl_transactions")
	s.skipKeepingKeys(id)
	s.settle()
}
