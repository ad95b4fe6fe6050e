package loghead

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/overlay"
)

func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"log":"k1","first":2,"next":3,"stored":1,"largest":9}`))
	f.Fuzz(func(t *testing.T, value []byte) {
		h, err := Parse(value)
		if again, _ := Parse(h.Encode()); err == nil && (again != h || h.Page(h.First) < 1 || h.Len() < 0) {
			t.Errorf("%q is read as %+v", value, h)
		}
	})
}

func TestTrimDeletesInParts(t *testing.T) {
	t.Parallel()
	h := Head{ID: "k", First: 1, Stored: 1, Next: 25_001}
	for _, want := range []int{10_000, 10_000, 4_990, 0} {
		var writes overlay.Map
		h.Trim(&writes, 10)
		deleted := 0
		for range writes.Deleted() {
			deleted++
		}
		if deleted != want || h.Len() != 10 {
			t.Errorf("it deletes %d, not %d: %+v", deleted, want, h)
		}
	}
}

func TestALargeEntryShrinksOnlyThePagesThatMayHaveIt(t *testing.T) {
	t.Parallel()
	var h Head
	var writes overlay.Map
	h.Append(&writes, make([]byte, 600_000))
	for range 1000 {
		h.Append(&writes, []byte("1"))
	}
	if h.Page(1) != 1 || h.Page(2) != pageEntries || h.LastPage() != h.Next-pageEntries {
		t.Errorf("before the trim: %+v", h)
	}
	if h.Trim(&writes, 1000); h.Page(h.First) != pageEntries {
		t.Errorf("after the trim: %+v", h)
	}
}

func TestPagesStayBelowTheirSize(t *testing.T) {
	t.Parallel()
	random, sizes := rand.New(rand.NewPCG(1, 2)), []int{0, 300_000}
	h, _ := Parse([]byte(`{"log":"k1","first":1,"next":2,"stored":1,"largest":300000}`)) // of a release without largest_at
	for value := make([]byte, 1<<20); len(sizes) < 2000; {
		var writes overlay.Map
		sizes = append(sizes, 1<<random.IntN(21))
		h.Append(&writes, value[:sizes[len(sizes)-1]])
		h.Trim(&writes, random.IntN(30))
		h, _ = Parse(h.Encode())
		for from := h.First; from < h.Next; from++ {
			if largest := slices.Max(sizes[from:]); h.LargestFrom(from) < largest {
				t.Fatalf("%+v has an entry of %d bytes from %d on", h, largest, from)
			}
		}
	}
}
