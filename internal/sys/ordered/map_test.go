package ordered

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// A map does what a plain one does, and a snapshot stays as it was.
func TestMapIsLikeAPlainOne(t *testing.T) {
	keys := rapid.Custom(func(t *rapid.T) string { return fmt.Sprint(rapid.IntRange(0, 60).Draw(t, "key")) })
	rapid.Check(t, func(t *rapid.T) {
		m, plain := Map[int]{}, map[string]int{}
		var taken Map[int]
		var was map[string]int
		t.Repeat(map[string]func(*rapid.T){
			"set": func(t *rapid.T) {
				k, v := keys.Draw(t, "k"), rapid.Int().Draw(t, "v")
				m.Set(k, v)
				plain[k] = v
			},
			"delete": func(t *rapid.T) {
				k := keys.Draw(t, "k")
				m.Delete(k)
				delete(plain, k)
			},
			"snapshot":         func(*rapid.T) { taken, was = m.Snapshot(), maps.Clone(plain) },
			"write a snapshot": func(t *rapid.T) { s := m.Snapshot(); s.Set(keys.Draw(t, "k"), -1) },
			"": func(t *rapid.T) {
				same(t, &m, plain, keys.Draw(t, "from"))
				same(t, &taken, was, "")
			},
		})
	})
}

// same compares a map with a plain one from a key on.
func same(t *rapid.T, m *Map[int], plain map[string]int, from string) {
	if m.Len() != len(plain) {
		t.Fatalf("%d entries, want %d", m.Len(), len(plain))
	}
	all := slices.Sorted(maps.Keys(plain))
	i, found := slices.BinarySearch(all, from)
	if v, ok := m.Get(from); ok != found || v != plain[from] {
		t.Fatalf("%q is %d, %v; want %d, %v", from, v, ok, plain[from], found)
	}
	floor := i - 1
	if found {
		floor = i
	}
	if k, _, ok := m.Floor(from); ok != (floor >= 0) || ok && k != all[floor] {
		t.Fatalf("the floor of %q is %q, %v; keys %q", from, k, ok, all)
	}
	if k, _, ok := m.Next(from); ok != (i < len(all)) || ok && k != all[i] {
		t.Fatalf("next of %q is %q, %v; keys %q", from, k, ok, all)
	}
	var got []string
	for k, v := range m.From(from) {
		if v != plain[k] {
			t.Fatalf("%q is %d, want %d", k, v, plain[k])
		}
		got = append(got, k)
	}
	if !slices.Equal(got, all[i:]) {
		t.Fatalf("from %q on: %q, want %q", from, got, all[i:])
	}
}
