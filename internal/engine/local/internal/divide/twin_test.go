package divide_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/local/internal/divide"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func shardOf(tenant string, among int) int { return engine.Actor{ID: tenant}.Shard(among) }

// tenantIn returns a name that belongs to one of 8 shards.
func tenantIn(shard int) string {
	for i := 0; ; i++ {
		if name := fmt.Sprint("t", i); shardOf(name, 8) == shard {
			return name
		}
	}
}

// copyWithEverything has the work of some tenants, and offers whose chores are not done.
func copyWithEverything(t *testing.T, tenants []string) records {
	url := newURL(t)
	s := openShop(t, url, false)
	var w record.Encoder
	for _, tenant := range tenants {
		s.leaveWork(tenant)
		failed, err := engine.ParseID(s.has("Desk", tenant+":broken", pawl.StatusParked))
		must(t, err)
		w.IDOp(record.OpStored, failed)
	}
	must(t, s.Close())
	for _, word := range []string{"unseen", "unseen", "later"} {
		for _, tenant := range tenants {
			w.Offer(&engine.Offer{
				Actor: engine.Actor{Type: "Desk", ID: tenant + ":offered"}, Name: "news", Key: word, Value: []byte(`"` + word + `"`),
				Made: time.Unix(1, 0), Expires: time.Unix(1, 0).Add(200 * year),
			})
		}
	}
	w.Booked(&flow.NewCounts().Ledger().Eras.SkipFirst("other").BookedOp)
	return withOps(t, exported(t, url), w.Buf)
}

func TestShardsAreTheTwinOfOneLog(t *testing.T) {
	t.Parallel()
	tenants := []string{tenantIn(0), tenantIn(1), tenantIn(4), tenantIn(6)} // shard 3 of 4 gets none
	whole := copyWithEverything(t, tenants)
	sizes := contentOf(t, whole).sizes
	for name := range strings.FieldsSeq("o a r offers keys requests unreplied replied tallies delegates results s sp l f g eras w wr " +
		"retrying starters held bq bd br bt d chores") {
		if sizes[name] == 0 {
			t.Errorf("the copy lacks the map %q", name)
		}
	}
	one := restored(t, "shop", whole)
	wantView, want := view(t, "shop", one), map[string][]string{}
	s := openShop(t, one, true)
	for _, tenant := range tenants {
		want[tenant] = s.finishWork(tenant)
	}
	t.Log(want[tenants[0]])
	if got := want[tenants[0]][4]; got != "early;unseen;later;last; false" {
		t.Fatalf("the offers of one log: %q", got)
	}
	check := func(parts []records) (urls []string) {
		for _, p := range parts {
			urls = append(urls, restored(t, "shop", p))
		}
		same(t, fmt.Sprint("the view of ", len(parts)), view(t, "shop", urls...), wantView)
		return urls
	}
	finish := func(urls []string) {
		for _, tenant := range tenants {
			s := openShop(t, urls[shardOf(tenant, len(urls))], true)
			same(t, fmt.Sprint(tenant, " on ", len(urls)), s.finishWork(tenant), want[tenant])
			must(t, s.Close())
		}
	}
	four := divided(t, whole, 4)
	checkParts(t, whole, four)
	checkParts(t, whole, divided(t, joined(four), 8))
	if again := divided(t, joined(four), 4); !slices.EqualFunc(again, four, func(x, y records) bool { return fmt.Sprint(x) == fmt.Sprint(y) }) {
		t.Error("a restore into the same number of shards has changed the parts")
	}
	urls := check(four)
	for i, url := range urls {
		four[i] = exported(t, url)
	}
	finish(urls)
	finish(check(divided(t, joined(four), 8)))
}

// The trees of these backups span groups, except in the oldest. Their records are divided all the same, to try their formats.
func TestBackupsOfReleasesDivide(t *testing.T) {
	t.Parallel()
	rig.EachGolden(t, "../../../../../cmd/pawl/testdata/golden", "", nil, func(t *testing.T, dir string) {
		copies, err := backup.List(dir + "/backup")
		must(t, err)
		var whole records
		must(t, whole.Import(t.Context(), copies[0].Load()))
		plan, err := divide.NewPlan(t.Context(), whole.all, 3)
		if spans, is := errors.AsType[*divide.SpanError](err); is && !strings.Contains(t.Name(), "7d67aab") {
			if text := spans.Error(); !strings.Contains(text, "-third.Heard is a child of Voyage/") && !strings.Contains(text, "-second.Pay is a child of Voyage/") {
				t.Error(text)
			}
			t.Log(err)
		} else {
			must(t, err)
		}
		parts, into := newParts(3)
		must(t, plan.Fill(t.Context(), into))
		checkParts(t, whole, parts)
		for _, p := range parts {
			view(t, "orders", restored(t, "orders", p))
		}
	})
}

// A purge that a copy has among its changes is older than the ledger of that copy.
func TestRunAfterAPurgeKeepsItsResult(t *testing.T) {
	t.Parallel()
	url := newURL(t)
	s := openShop(t, url, true)
	_, err := Sale.Start(s.ctx, "a", "a").Wait(s.ctx)
	must(t, err, s.Close())
	var w record.Encoder
	w.Purged(engine.Actor{Type: string(Sale), ID: "a"})
	whole := exported(t, url)
	whole = slices.Insert(whole, 1+slices.IndexFunc(whole, func(b []byte) bool {
		x, _ := flow.DecodeCopyRecord(b)
		return x.Actor == ledger.Actor && strings.Contains(string(b), "sold")
	}), w.Buf)
	if sizes := contentOf(t, exported(t, restored(t, "shop", whole))).sizes; sizes["w"] != 1 {
		t.Errorf("the restore has lost the ended run: %v", sizes)
	}
}
