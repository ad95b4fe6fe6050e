package queue

import (
	"errors"
	"strings"
	"testing"
)

func TestAppendParts(t *testing.T) {
	dir := t.TempDir()
	q := mustOpen(t, dir, Config{CycleBytes: 1 << 20, Logger: quiet(), Durability: Process})
	want := map[Index]string{}
	for _, parts := range [][]string{{}, {"one"}, {"a", "", "bc"}, {"x", strings.Repeat("y", 600<<10)}, {strings.Repeat("z", 600<<10), "!"}} {
		var ps [][]byte
		for _, p := range parts {
			ps = append(ps, []byte(p))
		}
		i, err := q.AppendParts(ps...)
		if err != nil {
			t.Fatal(err)
		}
		want[i] = strings.Join(parts, "")
	}
	if _, err := q.AppendParts(make([]byte, 600<<10), make([]byte, 600<<10)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("parts that are larger than a cycle together: %v", err)
	}
	if err := q.Close(); err != nil {
		t.Fatal(err)
	}
	q = mustOpen(t, dir, Config{CycleBytes: 1 << 20, Logger: quiet(), Durability: Process})
	for i, entry := range want {
		if got, err := q.Read(i); err != nil || string(got) != entry {
			t.Errorf("entry %v has %d bytes, want %d: %v", i, len(got), len(entry), err)
		}
	}
}
