package overlay

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// laid is an overlay over a plain map, and beside it what both are to give.
type laid struct {
	over        Map
	below, want map[string]string
}

// read reads a key through the overlay.
func (l *laid) read(key string) (string, bool) {
	if v, exists, hides := l.over.Get(key); hides {
		return string(v), exists
	}
	v, ok := l.below[key]
	return v, ok
}

// all reads everything as a scan does: it follows Below, and notes what it has passed.
func (l *laid) all(from string, note bool) map[string]string {
	found := map[string]string{}
	for k, v := range l.over.Puts(from) {
		found[k] = string(v)
	}
	keys := slices.Sorted(maps.Keys(l.below))
	begin := from
	for _, k := range keys {
		if next, more := l.over.Below(k); k < from || !more || next != k {
			continue
		}
		if _, _, hides := l.over.Get(k); hides {
			continue
		}
		if found[k] = l.below[k]; note && begin < k {
			l.over.Void(begin, k)
		}
		begin = k + "\x00"
	}
	if note {
		l.over.Void(begin, End)
	}
	return found
}

// land makes the writes of the overlay in the map below, as a checkpoint does, and begins a
// new one.
func (l *laid) land() {
	for begin, end := range l.over.Voids() {
		maps.DeleteFunc(l.below, func(k, _ string) bool { return k >= begin && (end == End || k < end) })
	}
	for k := range l.over.Deleted() {
		delete(l.below, k)
	}
	for k, v := range l.over.Puts("") {
		l.below[k] = string(v)
	}
	l.over = Map{}
}

func TestReadsAreThoseOfAPlainMap(t *testing.T) {
	keys := rapid.Custom(func(t *rapid.T) string {
		n := rapid.IntRange(0, 30).Draw(t, "key")
		if n == 0 {
			return ""
		}
		return fmt.Sprint(n)
	})
	rapid.Check(t, func(t *rapid.T) {
		l := &laid{below: map[string]string{}, want: map[string]string{}}
		n := 0
		t.Repeat(map[string]func(*rapid.T){
			"set": func(t *rapid.T) {
				k := keys.Draw(t, "k")
				n++
				l.over.Set(k, fmt.Append(nil, n))
				l.want[k] = fmt.Sprint(n)
			},
			"delete": func(t *rapid.T) {
				k := keys.Draw(t, "k")
				l.over.Delete(k)
				delete(l.want, k)
			},
			"clear": func(t *rapid.T) {
				if rapid.IntRange(0, 4).Draw(t, "really") == 0 {
					l.over.Clear()
					clear(l.want)
				}
			},
			"note": func(t *rapid.T) { l.all(keys.Draw(t, "from"), true) },
			"land": func(*rapid.T) { l.land() },
			"apply": func(*rapid.T) { // two overlays become one
				older := l.over.Snapshot()
				newer := Map{}
				newer.Delete("3")
				newer.Set("4", []byte("four"))
				older.Apply(&newer)
				delete(l.want, "3")
				l.want["4"] = "four"
				l.over = older
			},
			"snapshot": func(*rapid.T) { // the original goes its own way
				s := l.over.Snapshot()
				l.over.Set("1", nil)
				l.over.Delete("2")
				l.over.Void("", End)
				l.over = s
			},
			"": func(t *rapid.T) {
				k := keys.Draw(t, "k")
				if v, ok := l.read(k); v != l.want[k] || ok != has(l.want, k) {
					t.Fatalf("%q is %q, %v; want %q", k, v, ok, l.want)
				}
				if got := l.all("", false); !maps.Equal(got, l.want) {
					t.Fatalf("found %q, want %q", got, l.want)
				}
			},
		})
	})
}

func has(m map[string]string, k string) bool { _, ok := m[k]; return ok }

// A stretch that was noted is one step for whoever comes next.
func TestStretchesThatTouchAreOne(t *testing.T) {
	var m Map
	m.Void("b", "d")
	m.Void("f", "h")
	m.Void("d", "f")
	if next, _ := m.Below("c"); next != "h" {
		t.Errorf("after c comes %q, want h", next)
	}
	m.Void("h", End)
	if _, more := m.Below("b"); more || m.Cleared() {
		t.Errorf("something is behind b, or all is cleared")
	}
	if m.Void("", "b"); !m.Cleared() {
		t.Error("nothing is left below, and it is not cleared")
	}
}
