package live

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The kinds of updates.
const (
	Entry   = "entry"
	Preview = "preview"
	Reset   = "reset"
	Gap     = "gap"
	End     = "end" // of the log of a run
)

// Update is what a reader of a log gets, in the form of /v1 and of the protocol.
type Update struct {
	Kind     string          `json:"kind"`
	Cursor   string          `json:"cursor"`
	Position int64           `json:"position,omitempty"` // of an entry; after a gap, of the next one
	Value    json.RawMessage `json:"value,omitempty"`    // of an entry, as it is recorded
	Action   string          `json:"action,omitempty"`
	Attempt  int             `json:"try,omitempty"`
	Text     string          `json:"text,omitempty"`
	Cut      bool            `json:"cut,omitempty"`
	Reason   engine.Reset    `json:"reason,omitempty"`
}

// cursor is the place of a reader.
type cursor struct {
	log     string // Head.ID; empty before the first entry
	next    int64  // position; 0 until the reader has been placed
	preview uint64
	offset  int
	last    int // until it is placed: so many entries are wanted; negative for all

	hasEnded bool // the reader has got End
}

func (c *cursor) String() string {
	text := c.log + "." + strconv.FormatInt(c.next, 10)
	if c.offset > 0 {
		text += "." + strconv.FormatUint(c.preview, 36) + "." + strconv.Itoa(c.offset)
	}
	return text
}

// parseCursor takes the cursor of an update, "" for all entries, or "-N" for the last N.
func parseCursor(text string) (c cursor, err error) {
	parts, ok := strings.Split(text, "."), false
	switch {
	case text == "":
		return cursor{last: -1}, nil
	case text[0] == '-':
		c.last, err = strconv.Atoi(text[1:])
		ok = err == nil && c.last >= 0
	case len(parts) == 4:
		c.preview, _ = strconv.ParseUint(parts[2], 36, 64)
		c.offset, _ = strconv.Atoi(parts[3])
		fallthrough
	case len(parts) == 2:
		c.log = parts[0]
		c.next, _ = strconv.ParseInt(parts[1], 10, 64)
		ok = c.next > 0 && c.String() == text && (c.log == "" || loghead.IsID(c.log))
	}
	if !ok {
		return cursor{}, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(
			"%.80q is not a cursor: pass that of an update, none for all entries, or -20 for the last 20", text)}
	}
	return c, nil
}

// update returns u with the cursor, which has moved over it.
func (c *cursor) update(u Update) Update {
	u.Cursor = c.String()
	return u
}

// place moves the cursor into a log. It reports whether the reader has missed entries.
func (c *cursor) place(h *loghead.Head) (gap bool) {
	first, end := max(h.First, 1), max(h.Next, 1)
	switch {
	case c.next == 0 && c.last >= 0:
		c.next = max(h.Last(c.last), 1)
	case c.next == 0:
		c.next = first
	case c.log != "" && c.log != h.ID, c.next < first, c.next > end:
		c.next, gap = first, true
	}
	c.log = h.ID
	return gap
}

// missing returns the number of a view's entries that a placed reader lacks.
func (c *cursor) missing(v *logView) int { return int(max(v.head.Next-c.next, 0)) }

// unseen returns the bytes of a view's preview that a reader lacks.
func (c *cursor) unseen(v *logView) int {
	if c.preview != v.preview || c.offset > len(v.shown) {
		return len(v.shown)
	}
	return len(v.shown) - c.offset
}

// pagePreviews bounds the previews that a reader gets at once. Actions that take turns make an update of each piece.
const pagePreviews = freeBytes / updateBytes

// previews appends the updates that bring a reader towards the end of a view's preview, or to the end of its run.
func (c *cursor) previews(updates []Update, v *logView) []Update {
	if v.run.HasEnded {
		return c.end(updates)
	}
	if c.offset > 0 && (c.preview != v.preview || c.offset > len(v.shown) || v.shown[c.offset-1] != dispatch.AfterPiece[0]) {
		c.offset = 0
		updates = append(updates, c.update(Update{Kind: Reset, Reason: v.reset}))
	}
	c.preview = v.preview
	for n := 0; n < pagePreviews && c.offset < len(v.shown); n++ {
		u, size := firstPreview(v.shown[c.offset:])
		c.offset += size
		updates = append(updates, c.update(u))
	}
	return updates
}

// firstPreview joins the first pieces of a preview that are of one attempt, and returns their size.
func firstPreview(shown []byte) (u Update, size int) {
	fields := bytes.SplitN(shown[:bytes.IndexByte(shown, dispatch.AfterPiece[0])+1], []byte(dispatch.AfterField), 3)
	if len(fields) < 3 {
		return Update{Kind: Preview, Cut: true}, len(shown)
	}
	var text strings.Builder
	for header := shown[:len(fields[0])+len(fields[1])+2]; bytes.HasPrefix(shown[size:], header); {
		piece, _, _ := bytes.Cut(shown[size+len(header):], []byte(dispatch.AfterPiece))
		text.Write(piece)
		size = min(size+len(header)+len(piece)+1, len(shown))
	}
	attempt, _ := strconv.Atoi(string(fields[1]))
	return Update{Kind: Preview, Action: string(fields[0]), Attempt: attempt, Text: text.String()}, size
}
