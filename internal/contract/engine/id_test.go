package engine

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// TestIDText: ParseID returns the id that String has formatted, for ids of all three
// kinds.
func TestIDText(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		hi, lo := rapid.Uint64().Draw(t, "hi"), rapid.Uint64().Draw(t, "lo")
		for _, id := range []ID{drawnID(hi, lo>>seriesBits), {hi | derived, lo}, {hi >> 17, lo}} {
			got, err := ParseID(id.String())
			if err != nil || got != id {
				t.Fatalf("ParseID(%q) = %v, %v", id.String(), got, err)
			}
		}
	})
}

// TestSeries: ids are short and increase, and two series draw no common id.
func TestSeries(t *testing.T) {
	seen := map[ID]bool{}
	for range 1000 {
		s := NewSeries(Random)
		var last ID
		for range 20 {
			id := s.Next()
			if seen[id] || id.Derived() || last.Compare(id) >= 0 || len(id.String()) > 16 || id.Hi >= 1<<48 {
				t.Fatalf("drew %v after %v; drawn before: %t", id, last, seen[id])
			}
			seen[id], last = true, id
		}
	}
}

// TestOrigin: a key gives the same id within one origin, and different ids in two.
func TestOrigin(t *testing.T) {
	ids := map[ID]Origin{Derive("key", "k"): 0}
	for _, o := range []Origin{1, 2, 1 << 63} {
		id := o.Derive("key", "k")
		if of, known := ids[id]; known || id != o.Derive("key", "k") || !id.Derived() {
			t.Fatalf("origins %d and %d derive %v", of, o, id)
		}
		ids[id] = o
	}
	if Origin(0).Derive("key", "k") != Derive("key", "k") {
		t.Fatal("the ids of keys have changed for data of an earlier version")
	}
}

// Providers have seen these keys, and stored data contain them.
func TestKeysNeverChange(t *testing.T) {
	for id, want := range map[ID]string{
		{Hi: 2, Lo: 26}:                 "2-1a tf4vae2ep77vae393yh31jne4m rmr4vtc9rhhhrg2mz8nr6tkrjc",
		{Hi: 1<<47 | 5, Lo: 77<<20 | 3}: "0000000018006-268 qfs3tsjwr8pmcsap7s20nn9rer s89g6j88dnn62z2nv0kdbv282g",
		Derive("key", "a"):              "g6ve91pgvw0r6rk4gbzhz7xptw vcb460mn8pga4mkxd7e4tcxmj0 ysjf55rj5hrcvtvpfv5nx2f1kg",
	} {
		if got := fmt.Sprint(id, ActionID(id, 12, "charge"), OnceID(id, 0, strings.Repeat("n", 300))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestDeriveTellsPartsApart(t *testing.T) {
	if Derive("key", "ab", "c") == Derive("key", "a", "bc") || Derive("key", "a") == Derive("once", "a") {
		t.Fatal("different parts have the same id")
	}
	if id := Derive("key", "a"); id != Derive("key", "a") || !id.Derived() {
		t.Fatal("the same parts have different ids")
	}
}

func FuzzParseID(f *testing.F) {
	f.Add("1-1")
	f.Add("3sv8t2hm9q4xw-1a")
	f.Add(Derive("key", "x").String())
	f.Fuzz(func(t *testing.T, s string) {
		if id, err := ParseID(s); err == nil && id.String() != s {
			t.Fatalf("ParseID(%q) = %v, whose text is different", s, id)
		}
	})
}

func TestCodes(t *testing.T) {
	err := error(&Error{Code: ErrParked, Actor: "A/a", Method: "M", Invocation: "1-1", Err: ErrNoHost})
	if CodeOf(err) != ErrParked || err.Error() != "pawl: parked: no_host (A/a.M, invocation 1-1)" {
		t.Fatalf("%s: %v", CodeOf(err), err)
	}
}
