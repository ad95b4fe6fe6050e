package live

import (
	"bufio"
	"encoding/json"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/loghead"
)

func FuzzCursorAndPreview(f *testing.F) {
	f.Add("k1.3.z.8", "a\xfe1\xfetwo\xffa\xfe1\xfe words\xffb\xfe2\xfex\xff\xfd\xff")
	f.Add("-20", "\xff\xfe")
	f.Fuzz(func(t *testing.T, text, shown string) {
		c, err := parseCursor(text)
		if err != nil {
			return
		}
		c.place(&loghead.Head{ID: "k1", First: 2, Next: 3})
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

func FuzzParseStretch(f *testing.F) {
	f.Add("k1.2.9")
	f.Fuzz(func(t *testing.T, cursor string) {
		if s, err := ParseStretch(cursor); err == nil && (s.Cursor() != cursor || s.Log == "" || s.From >= s.End) {
			t.Errorf("%q is read as %+v", cursor, s)
		}
	})
}
