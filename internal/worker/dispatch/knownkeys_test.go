package dispatch

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func entryWrites(op engine.WriteOp, from, to int) (writes []engine.Write) {
	for n := from; n < to; n++ {
		writes = append(writes, engine.Write{Op: op, Key: engine.Key{Field: "seen", Entry: fmt.Sprint(n), InMap: true}})
	}
	return writes
}

// emptyMap returns a busy actor whose map is known to be empty, and that map. It is nil if there is no room.
func emptyMap(k *knownKeys) (*actor, *knownMap) {
	a := &actor{box: &mailbox{}}
	m := k.begin(a, "seen")
	if m != nil {
		k.notePage(m, "", firstKeysPage, nil)
	}
	return a, m
}

func TestAFilterHasEachKeyAndFewOthers(t *testing.T) {
	const keys = 200_000
	k := newKnownKeys(knownKeysBudget)
	a, m := emptyMap(&k)
	k.noteWrites(a, entryWrites(engine.Put, 0, keys))
	others := 0
	for n := range keys {
		if m.lacks(fmt.Sprint(n)) {
			t.Fatalf("the filter lacks the key %d", n)
		}
		if !m.lacks(fmt.Sprint(keys + n)) {
			others++
		}
	}
	if bytes := knownKeysBudget - k.free; others > keys/200 || bytes > 6*keys {
		t.Errorf("the filter takes %d bytes for %d keys, and claims %d of as many other keys", bytes, keys, others)
	}
}

func TestAnUnfinishedScanAnswersOnlyBelowItsPosition(t *testing.T) {
	k := newKnownKeys(knownKeysBudget)
	m := k.begin(&actor{}, "seen")
	k.notePage(m, "", 2, []engine.Field{{Key: engine.Key{Entry: "b"}}, {Key: engine.Key{Entry: "d"}}})
	for key, want := range map[string]bool{"a": true, "c": true, "d": false, "d\x00": false, "e": false} {
		if m.lacks(key) != want {
			t.Errorf("lacks(%q) is not %v", key, want)
		}
	}
}

func TestAMapBeyondTheBudgetIsLeftToTheEngine(t *testing.T) {
	const budget = 64 << 10
	k := newKnownKeys(budget)
	a, m := emptyMap(&k)
	k.noteWrites(a, entryWrites(engine.Put, 0, 100_000))
	if m.lacks("new") || k.free != budget-knownMapBytes {
		t.Errorf("the map still has a filter, and %d bytes are free", k.free)
	}
	if k.forget(a); k.free != budget || len(k.byActor) != 0 {
		t.Errorf("%d bytes are free without an actor", k.free)
	}
}

func TestOnlyIdleActorsLoseTheirFilters(t *testing.T) {
	const room = 8
	k := newKnownKeys(room * knownMapBytes)
	for n := range 1000 {
		a, m := emptyMap(&k)
		if a.box = nil; m == nil || len(k.byActor) > room {
			t.Fatalf("actor %d has the filter %v, and %d actors have one", n, m, len(k.byActor))
		}
	}
	for range room {
		emptyMap(&k)
	}
	if _, m := emptyMap(&k); m != nil {
		t.Error("a busy actor has lost its filter")
	}
}

func TestAFilterOfMostlyDeletedKeysIsDropped(t *testing.T) {
	k := newKnownKeys(knownKeysBudget)
	a, m := emptyMap(&k)
	k.noteWrites(a, entryWrites(engine.Put, 0, 2*leastWornKeys))
	k.noteWrites(a, entryWrites(engine.Delete, 0, 2*leastWornKeys))
	if m.lacks("new") || k.find(a, "seen") != nil || k.free != knownKeysBudget {
		t.Errorf("the filter is kept, and %d bytes are free", k.free)
	}
}
