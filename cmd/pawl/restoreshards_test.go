//go:build systems

package main

import (
	"os"
	"path"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The backup of each release goes into four shards, and from there into eight. Its voyages span groups, so they end on one log first.
func TestRestoreIntoShards(t *testing.T) {
	t.Parallel()
	server := rig.Postgres(t, "", "max_connections=300").URL()
	db, err := pgx.Connect(t.Context(), server)
	succeeds(t, err)
	defer db.Close(t.Context())
	rig.EachGolden(t, "testdata/golden", "", nil, func(t *testing.T, dir string) {
		commit := strings.TrimSuffix(path.Base(t.Name()), ".zip")
		release := "r" + commit
		shards := func(n string) string {
			return server + "?keys=876000h&offers=876000h&shards=" + n + "&schema=" + release + "_" + n
		}
		createsNothing := func(n string) {
			t.Helper()
			var schemas int
			succeeds(t, db.QueryRow(t.Context(), "select count(*) from pg_namespace where starts_with(nspname, $1)", release+"_"+n).Scan(&schemas))
			if schemas != 0 {
				t.Errorf("there are %d schemas for %s shards", schemas, n)
			}
		}
		saved := dir + "/backup"
		if hasVoyages(t) {
			prints(t, v1.ExitFailed, "4 open trees of invocations span groups", "restore", saved, "--to", shards("4"), "--dry-run")
			prints(t, v1.ExitFailed, "Convoy-third.Heard is a child of Voyage/saved.Convoy", "restore", saved, "--to", shards("4"))
			prints(t, v1.ExitDone, "restored", "restore", saved, "--move", "--to", "local:"+dir+"/one")
			_, addr := goldenServer(t, dir+"/one")
			inheritVoyages(t, "pawl://"+addr, "saved", "logged")
			saved = dir + "/later"
			prints(t, v1.ExitDone, "orders", "backup", saved, "--engine", "pawl://"+addr)
		}
		prints(t, v1.ExitDone, "can restore orders", "restore", saved, "--to", shards("4"), "--dry-run")
		createsNothing("4")
		prints(t, v1.ExitDone, "restored orders", "restore", saved, "--move", "--to", shards("4"))

		app, shows := hostEstates(t, shards("4"), false)
		shows("orders", "backup "+dir+"/four")
		prints(t, v1.ExitFailed, "another process is the leader of this engine", "restore", saved, "--to", shards("4"))
		succeeds(t, app.Close())
		prints(t, v1.ExitFailed, "is in use", "restore", saved, "--to", shards("4"))

		prints(t, v1.ExitFailed, "one of 4, 8, 12, 16", "restore", dir+"/four", "--to", shards("6"))
		createsNothing("6")
		prints(t, v1.ExitFailed, "the copy has 4 shards", "restore", dir+"/four", "--to", "local:"+dir+"/merged")
		if _, err := os.Stat(dir + "/merged"); err == nil {
			t.Error("a refused restore has made a directory")
		}
		prints(t, v1.ExitDone, "restored orders", "restore", dir+"/four", "--to", shards("8"))
		inheritEstates(t, shards("8"), "saved", "logged")
		if hasCharters(t) {
			inheritCharters(t, shards("8"), "saved", "logged")
		}
		if hasFerries(t) {
			inheritFerries(t, shards("8"), "saved", "logged")
		}
		if hasTankers(t) {
			inheritTankers(t, shards("8"), "saved", "logged")
		}
		if hasLiners(t) {
			inheritLiners(t, shards("8"), "saved", "logged")
		}
	})
}
