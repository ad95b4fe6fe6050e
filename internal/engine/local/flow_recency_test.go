package local

import (
	"fmt"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// pages lists all invocations of a type in pages of a size, and calls between before each
// next page.
func (w *world) pages(typ string, size int, between func()) (ids []engine.ID) {
	w.t.Helper()
	q := engine.Query{Type: typ, Limit: size}
	for {
		n := 0
		for in, err := range (operator{e: w.e}).Invocations(bg, q) {
			if err != nil {
				w.t.Fatal(err)
			}
			ids = append(ids, in.Request.ID)
			q.Behind = in.Cursor
			n++
		}
		if n < size {
			return ids
		}
		between()
	}
}

// A paged list equals the whole list, for pending and ended invocations, in memory or in
// the files of finished cycles, also where one record has changed many.
func TestListInPages(t *testing.T) {
	w := newWorld(t, "durability=process&cycle=64KiB")
	s, h := w.join("c", "A")
	for i := range 60 {
		var rs []*engine.Request
		for k := range 1 + i%5*7 {
			r := tell(s, "A", fmt.Sprint(i, k))
			r.Payload = make([]byte, 100)
			rs = append(rs, r)
		}
		w.send(s, engine.Attempt{}, rs...)
		for _, r := range rs[:len(rs)*2/3] {
			h.delivery(t, r.ID, 1)
			w.finish(s, attempt(r, 1), nil, value("out"))
		}
	}
	// One record ends many at once.
	for range 20 {
		w.send(s, engine.Attempt{}, tell(s, "A", "purged"))
	}
	if err := s.Operator().Purge(bg, engine.Actor{Type: "A", ID: "purged"}); err != nil {
		t.Fatal(err)
	}
	check := func() {
		t.Helper()
		all := w.pages("A", 1_000_000, func() {})
		if len(all) < 500 {
			t.Fatalf("%d invocations", len(all))
		}
		for _, size := range []int{1, 7, 100} {
			if got := w.pages("A", size, func() {}); !slices.Equal(got, all) {
				t.Errorf("in pages of %d: %d invocations, at once %d", size, len(got), len(all))
			}
		}
		var unlimited []engine.ID
		for in := range (operator{e: w.e}).Invocations(bg, engine.Query{Type: "A"}) {
			unlimited = append(unlimited, in.Request.ID)
		}
		if !slices.Equal(unlimited, all) {
			t.Errorf("without a limit: %d invocations, with one %d", len(unlimited), len(all))
		}
	}
	check()
	if len(w.e.log.Cycles()) < 3 {
		t.Fatal("all is in one cycle")
	}
	if err := w.e.done.Seal(); err != nil {
		t.Fatal(err)
	}
	check()
	w.crash()
	check()
	w.reopen()
	check()
}

// The invocation at the end of a page may be gone when the next one is asked for, and
// others that the same record has made, too.
func TestPagesGoOnBehindWhatIsGone(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c")
	var want []engine.ID
	for range 4 {
		var rs []*engine.Request
		for range 50 {
			rs = append(rs, tell(s, "A", fmt.Sprint(len(want))))
			want = append(want, rs[len(rs)-1].ID)
		}
		w.send(s, engine.Attempt{}, rs...)
	}
	slices.Reverse(want)
	next := 0
	got := w.pages("A", 7, func() { // those of the page, from its end
		for end := next + 7; next < end; next++ {
			if err := s.Operator().Cancel(bg, want[next], "", false); err != nil {
				t.Fatal(err)
			}
		}
	})
	if !slices.Equal(got, want) {
		t.Errorf("%d of %d", len(got), len(want))
	}
}
