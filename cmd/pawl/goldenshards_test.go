//go:build systems

package main

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// goldenTenants are the groups of the golden data of shards, by their shards. The first two are in a checkpoint, and the last is behind it.
var goldenTenants = []string{"arctic", "aegean", "baltic"}

// TestGoldenShards continues the work that each release has left in three shards, in testdata/goldenshards. The files are those of
// TestGoldenSystems, and a backup of the shards on PostgreSQL. Shard 0 has a parcel that shard 2 has not received.
func TestGoldenShards(t *testing.T) {
	t.Parallel()
	for shard, tenant := range goldenTenants {
		if got := (engine.Actor{ID: tenant}).Shard(len(goldenTenants)); got != shard {
			t.Fatalf("the group %s has moved from shard %d to shard %d", tenant, shard, got)
		}
	}
	rig.EachGolden(t, "testdata/goldenshards", *golden, func(dir string) {
		pg, k := rig.Postgres(t, ""), newGoldenKafka(t)
		bequeathShards(t, pg.URL()+"?shards=3&", dir+"/backup", func(text []byte) bool {
			return bytes.Contains(postgresTool(t, "pg_dump", nil, pg.URL()), fmt.Appendf(nil, "%x", text))
		})
		bequeathShards(t, k.url()+"shards=3&", t.TempDir()+"/backup", k.holds)
		dumpPostgres(t, pg.URL(), dir)
		k.dump(dir)
	}, func(t *testing.T, dir string) {
		pg, k := rig.Postgres(t, ""), newGoldenKafka(t)
		loadPostgres(t, pg.URL(), dir)
		k.load(dir)
		arrived := "signal-of-" + goldenTenants[1]
		inheritShards(t, pg.URL()+"?shards=3&", arrived+" signal-of-"+goldenTenants[0])
		inheritShards(t, k.url()+"shards=3&", arrived+" signal-of-"+goldenTenants[0])
		restored := pg.URL() + "?shards=3&schema=restored&"
		prints(t, v1.ExitDone, "restored", "restore", dir+"/backup", "--move", "--to", restored+"keys=876000h&offers=876000h")
		inheritShards(t, restored, arrived)
	})
}

// bequeathShards leaves work and a backup. The function logged reports whether a log has a text.
func bequeathShards(t *testing.T, url, backup string, logged func(text []byte) bool) {
	leave := func(tenant string) {
		bequeathEstate(t, url+"keeper=no", tenant)
		bequeathCharters(t, url+"keeper=no", tenant)
		bequeathFerries(t, url+"keeper=no", tenant)
		bequeathTankers(t, url+"keeper=no", tenant)
		bequeathLiners(t, url+"keeper=no", tenant)
	}
	server := goldenLeader(t, url)
	leave(goldenTenants[0])
	leave(goldenTenants[1])
	server.Apply(system.Terminate)
	server.Wait()
	server = startGoldenLeader(t, url+"checkpoint_every=1h&keeper.2=no&")
	receiver := goldenLeader(t, url+"checkpoint_every=1h&keeper.0=no&keeper.1=no&")
	leave(goldenTenants[2])

	f := hostVoyages(t, url+"keeper=no", false)
	defer f.Close()
	succeeds(t, pawl.Tell(f.ctx, f.ref(goldenTenants[1]), (*Voyage).Signal, goldenTenants[2]))
	f.reads(goldenTenants[2], "signal-of-"+goldenTenants[1])
	prints(t, v1.ExitDone, "orders", "backup", backup, "--app", "orders", "--engine", url+"keeper=no")
	receiver.Kill()
	succeeds(t, pawl.Tell(f.ctx, f.ref(goldenTenants[0]), (*Voyage).Signal, goldenTenants[2]))
	eventually(t, func() error {
		if !logged([]byte("signal-of-" + goldenTenants[0])) {
			return errors.New("no log has the parcel")
		}
		return nil
	})
	server.Kill()
}

func inheritShards(t *testing.T, url, signals string) {
	defer goldenLeader(t, url).Kill()
	inheritEstates(t, url+"keeper=no", goldenTenants...)
	inheritCharters(t, url+"keeper=no", goldenTenants...)
	if hasFerries(t) {
		inheritFerries(t, url+"keeper=no", goldenTenants...)
	}
	if hasTankers(t) {
		inheritTankers(t, url+"keeper=no", goldenTenants...)
	}
	if hasLiners(t) {
		inheritLiners(t, url+"keeper=no", goldenTenants...)
	}
	f := hostVoyages(t, url+"keeper=no", true)
	defer f.Close()
	f.reads(goldenTenants[2], signals)
}

// holds reports whether a record of any topic has a text.
func (k *goldenKafka) holds(text []byte) bool {
	for _, records := range k.topics() {
		if slices.ContainsFunc(records, func(r goldenRecord) bool { return bytes.Contains(r.Value, text) }) {
			return true
		}
	}
	return false
}
