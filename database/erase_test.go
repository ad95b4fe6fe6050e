//go:build packages

package database_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/pawltype"
)

// The command reaches only Pawl, so a worker has to erase the results. That worker has run no transaction since its start.
func TestErasureReachesTheResults(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	for _, driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			s := newSite(t, server, driver)
			s.serve()
			program := s.host()
			for _, customer := range []string{"ann", "bo"} {
				_, err := s.outcome(s.begin(customer, "write", Job{SQL: insert(customer, "true")}))
				s.must(err)
			}
			const results = "SELECT string_agg(CASE WHEN result LIKE '{%' THEN 'kept' ELSE result END, ' ' ORDER BY created) FROM pawl_transactions"

			program.Kill()
			s.eventually("the refusal of an erasure without a worker", func() bool { // until the kill is noticed, it fails with the worker
				_, err := s.app.Erase(t.Context(), pawltype.Erasure{Actors: []pawltype.ActorName{{Type: "Writer", ID: "ann"}}})
				if err == nil {
					t.Fatal("the erasure succeeds without a worker")
				}
				return strings.Contains(err.Error(), "no worker reaches that")
			})
			s.expect(results, "kept kept")

			s.host()
			if out := s.pawl("actors", "erase", "Writer/ann", "--yes", "--engine", s.data); !strings.Contains(out, "with 1 invocation(s)") {
				t.Errorf("the erasure prints %s", out)
			}
			s.expect(results, "erased kept")
		})
	}
}
