package live

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/overlay"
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
		for _, u := range c.previews(nil, &logView{preview: 35, shown: []byte(shown)}) {
			if _, err := parseCursor(u.Cursor); err != nil || strings.ContainsAny(u.Cursor, "\r\n") {
				t.Errorf("%q leads to the cursor %q: %v", text, u.Cursor, err)
			}
		}
		if c.offset != len(shown) {
			t.Errorf("the reader is at %d of %d", c.offset, len(shown))
		}
	})
}

func FuzzParseHead(f *testing.F) {
	f.Add([]byte(`{"log":"k1","first":2,"next":3,"stored":1,"largest":9}`))
	f.Fuzz(func(t *testing.T, value []byte) {
		h, err := ParseHead(value)
		if again, _ := ParseHead(h.Encode()); err == nil && (again != h || h.Page() < 1 || h.Len() < 0) {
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
