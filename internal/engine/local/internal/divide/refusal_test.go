package divide_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

func copyAfter(t *testing.T, do func(*shop)) records {
	url := newURL(t)
	s := openShop(t, url, false)
	do(s)
	must(t, s.Close())
	return exported(t, url)
}

func refuses(t *testing.T, whole records, shards int, texts ...string) {
	t.Helper()
	parts, into := newParts(shards)
	err := local.Divide(t.Context(), whole.all, into)
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v\nwant %s", err, text)
		}
	}
	if len(slices.Concat(parts...)) > 0 {
		t.Error("a shard has got records")
	}
}

func TestTreesThatSpanGroupsAreRefused(t *testing.T) {
	t.Parallel()
	call := func(m func(*Desk, context.Context, string) (string, error)) func(*shop) {
		return func(s *shop) {
			s.pause("b")
			s.tell("a", m, "b")
			s.has("Desk", "b", pawl.StatusQueued)
		}
	}
	for want, leave := range map[string]func(*shop){
		"Desk/a.Call: Desk/b.Write is called by Desk/a.Call":                 call((*Desk).Call),
		"Desk/a.CallDetached: Desk/b.Write is called by Desk/a.CallDetached": call((*Desk).CallDetached),
		"Desk/a.Listen: Desk/a.Listen has an undo for Desk/b": func(s *shop) {
			s.tell("a", (*Desk).Listen, "b")
			s.listens("a")
		},
		"gather/a: Desk/b:second.Listen is a child of gather/a": func(s *shop) {
			s.pause("b:first")
			must(s.T, Gather.Start(s.ctx, "a", "b").Err())
			s.listens("b:second")
			must(s.T, s.Admin().Cancel(s.ctx, s.has("Desk", "b:first", pawl.StatusQueued), ""))
		},
		"gather/a has the result of a child, with an undo or a report for Desk/b:first": func(s *shop) {
			s.pause("b:second") // a stored delegate would be named first
			must(s.T, Gather.Start(s.ctx, "a", "b").Err())
			s.has("Desk", "b:first", pawl.StatusDone)
		},
		"Desk/a.Insist: Desk/a.Insist has the parked call Desk/b.Panic": func(s *shop) {
			s.tell("a", (*Desk).Insist, "b")
			s.has("Desk", "a", pawl.StatusRetrying)
		},
		"long/a: long/a has an undo for Desk/b": func(s *shop) { // in a part of its row
			must(s.T, Long.Start(s.ctx, "a", "b").Err())
			s.has("long", "a", pawl.StatusWaiting)
		},
		"manager/a: Desk/b.Repair is a child of manager/a": func(s *shop) { // which has failed, and may be renewed
			must(s.T, Manager.Start(s.ctx, "a", "b").Err())
			s.has("Desk", "b", pawl.StatusFailed)
		},
		"saga/a: saga/a waits for the end of Desk/b.Write": func(s *shop) {
			s.pause("b")
			must(s.T, Saga.Start(s.ctx, "a", []string{"a", "b"}).Err())
			s.has("Desk", "a", pawl.StatusScheduled)
		},
	} {
		t.Run(want, func(t *testing.T) {
			refuses(t, copyAfter(t, leave), 2, "an open tree of invocations spans groups", want, "common prefix")
		})
	}
}

func TestRefusalNamesTwentyTrees(t *testing.T) {
	t.Parallel()
	whole := copyAfter(t, func(s *shop) {
		for i := range 23 {
			s.tell(fmt.Sprint(i), (*Desk).Listen, "b")
			s.listens(fmt.Sprint(i))
		}
	})
	refuses(t, whole, 2, "23 open trees", "\n  and 3 more\n")
	if _, err := local.CheckDivision(t.Context(), whole.all, 2); strings.Count(err.Error(), "has an undo") != 20 {
		t.Error(err)
	}
}

func TestBadCopiesAreRefused(t *testing.T) {
	t.Parallel()
	whole := copyAfter(t, func(s *shop) { s.tell(tenantIn(0), (*Desk).Write, "x") })
	parts := divided(t, whole, 4)
	four := joined(parts)
	refuses(t, four, 6, "the copy has 4 shards", "one of 4, 8, 12, 16")
	refuses(t, four, 1, "not merged")
	refuses(t, whole, 17, "from 1 to 16")
	refuses(t, nil, 2, "no end")
	refuses(t, whole[:len(whole)-1], 2, "no end")
	refuses(t, four[:len(parts[0])], 4, "it has 1 of 4 shards")
	refuses(t, four[len(parts[0]):], 4, "not in their order")
	var w record.Encoder
	w.Writes(engine.ID{}, ledger.Actor, []engine.Write{{Op: engine.Put, Key: engine.Key{Field: "later", Entry: "k", InMap: true}, Value: []byte("v")}})
	refuses(t, slices.Insert(whole, 1, w.Buf), 2, `the map "later"`)
}

// failing is an engine whose import fails at its beginning, or at its end.
type failing struct {
	records
	late bool
}

func (f *failing) Import(ctx context.Context, all iter.Seq2[[]byte, error]) error {
	if f.late {
		_ = f.records.Import(ctx, all)
	}
	return errors.New("no room")
}

func TestFirstShardIsCompleteLast(t *testing.T) {
	t.Parallel()
	whole := copyAfter(t, func(s *shop) { s.tell("a", (*Desk).Write, "x") })
	for _, late := range []bool{false, true} {
		url := newURL(t)
		withEngine(t, url, "shop", func(e engine.Engine) {
			if err := local.Divide(t.Context(), whole.all, []engine.Archive{e.(engine.Archive), &failing{late: late}}); err == nil || err.Error() != "shard 1: no room" {
				t.Error(err)
			}
		})
		e, err := engine.Open(t.Context(), url, engine.Options{App: "shop", Logger: quiet})
		if err == nil {
			must(t, e.Close())
		}
		if (err != nil) != late {
			t.Errorf("an opening after a failure at the end (%v): %v", late, err)
		}
	}
}

func TestEndedRunWithUndosInOtherGroupsLosesItsRedo(t *testing.T) {
	t.Parallel()
	whole := copyAfter(t, func(s *shop) {
		_, err := Sale.Start(s.ctx, "a", "b").Wait(s.ctx)
		must(t, err)
	})
	if n, err := local.CheckDivision(t.Context(), whole.all, 2); n != 1 || err != nil {
		t.Errorf("%d runs lose their redo, %v", n, err)
	}
	s := openShop(t, restored(t, "shop", divided(t, whole, 2)[shardOf("a", 2)]), true)
	if out, err := Sale.Attach(s.ctx, "a").Wait(s.ctx); out != "sold" {
		t.Error(out, err)
	}
	if err := s.Admin().Redo(s.ctx, s.has("sale", "a", pawl.StatusDone), "book", nil); err == nil || !strings.Contains(err.Error(), "undos in other groups") {
		t.Error(err)
	}
}
