package live

import (
	"bufio"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/overlay"
)

func FuzzCursorAndPreview(f *testing.F) {
	f.Add("k1.3.z.8", "a\xfe1\xfetwo\xffa\xfe1\xfe words\xffb\xfe2\xfex\xff\xfd\xff")
	f.Add("-20", "\xff\xfe")
	f.Fuzz(func(t *testing.T, text, shown string) {
		c, err := parseCursor(text)
		if err != nil {
			return
		}
		c.place(&Head{ID: "k1", First: 2, Next: 3})
		var updates []Update
		for range len(shown)/pagePreviews + 1 {
			updates = c.previews(updates, &logView{preview: 35, shown: []byte(shown)})
		}
		for _, u := range updates {
			if _, err := parseCursor(u.Cursor); err != nil || strings.ContainsAny(u.Cursor, "\r\n") {
				t.Errorf("%q leads to the cursor %q: %v", text, u.Cursor, err)
			}
		}
		if c.offset != len(shown) {
			t.Errorf("the reader is at %d of %d", c.offset, len(shown))
		}
	})
}

func FuzzUpdatesHaveTheBytesOfMarshal(f *testing.F) {
	f.Add("{ \"a b\\\\\" :\r\n[1, \"\\\" <>&\u2028\u2029€\xff\xe2\"] } \t")
	f.Add(strings.Repeat("€😀\x00<\x80\"", textPart))
	f.Fuzz(func(t *testing.T, text string) {
		updates := []Update{{Kind: Preview, Cursor: "k.1", Action: text, Attempt: 1, Text: text}}
		if json.Valid([]byte(text)) {
			updates = append(updates, Update{Kind: Entry, Position: 1, Value: []byte(text)})
		}
		for _, u := range updates {
			var got strings.Builder
			w := bufio.NewWriter(&got)
			writeUpdate(w, u)
			w.Flush()
			if want, _ := json.Marshal(u); got.String() != string(want) {
				t.Errorf("got %q, want %q", &got, want)
			}
		}
	})
}

func TestPreviewsOfActionsThatTakeTurnsComeInPages(t *testing.T) {
	t.Parallel()
	v := &logView{shown: []byte(strings.Repeat("a\xfe1\xfex\xffb\xfe1\xfey\xff", 1000))}
	var text strings.Builder
	for c := (cursor{next: 1}); c.unseen(v) > 0; {
		page := c.previews(nil, v)
		if len(page) == 0 || len(page)*updateBytes > freeBytes {
			t.Fatalf("a page has %d updates", len(page))
		}
		for _, u := range page {
			text.WriteString(u.Text)
		}
	}
	if text.String() != strings.Repeat("xy", 1000) {
		t.Error(&text)
	}
}

func FuzzParseHead(f *testing.F) {
	f.Add([]byte(`{"log":"k1","first":2,"next":3,"stored":1,"largest":9}`))
	f.Fuzz(func(t *testing.T, value []byte) {
		h, err := ParseHead(value)
		if again, _ := ParseHead(h.Encode()); err == nil && (again != h || h.Page(h.First) < 1 || h.Len() < 0) {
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
	if h.Page(1) != 1 || h.Page(2) != pageEntries || h.lastPage() != h.Next-pageEntries {
		t.Errorf("before the trim: %+v", h)
	}
	if h.Trim(&writes, 1000); h.Page(h.First) != pageEntries {
		t.Errorf("after the trim: %+v", h)
	}
}

func TestPagesStayBelowTheirSize(t *testing.T) {
	t.Parallel()
	random, sizes := rand.New(rand.NewPCG(1, 2)), []int{0, 300_000}
	h, _ := ParseHead([]byte(`{"log":"k1","first":1,"next":2,"stored":1,"largest":300000}`)) // of a release without largest_at
	for value := make([]byte, 1<<20); len(sizes) < 2000; {
		var writes overlay.Map
		sizes = append(sizes, 1<<random.IntN(21))
		h.Append(&writes, value[:sizes[len(sizes)-1]])
		h.Trim(&writes, random.IntN(30))
		h, _ = ParseHead(h.Encode())
		for from := h.First; from < h.Next; from++ {
			if largest := slices.Max(sizes[from:]); h.largestFrom(from) < largest {
				t.Fatalf("%+v has an entry of %d bytes from %d on", h, largest, from)
			}
		}
	}
}
