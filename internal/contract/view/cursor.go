package view

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// cursorText returns a place in a list of invocations as a text that needs no escapes in a URL.
func cursorText(c engine.Cursor) string {
	if c.Shards != "" {
		return c.Shards
	}
	return fmt.Sprintf("%d.%d", c.At, c.N)
}

// ParseCursor reads a cursor of ReadPage for a list of a session. An empty text is the top of the list. It returns
// ErrBadPayload for any other text, and for a cursor of another number of shards.
func ParseCursor(text string, s engine.Session) (engine.Cursor, error) {
	shards := 1
	if sharded, ok := s.(engine.Sharded); ok {
		shards = len(sharded.Shards())
	}
	switch places := placesOf(text); {
	case text == "":
		return engine.Cursor{}, nil
	case len(places) != shards:
		return engine.Cursor{}, badPayload("the cursor %.80q does not come from a list of this application: leave it out for the first page", text)
	case shards == 1:
		return places[0], nil
	}
	return engine.Cursor{Shards: text}, nil
}

// HasReached reports whether a list that has come to a cursor has given all invocations above another cursor, in each shard.
func HasReached(cursor, goal string) bool {
	places := placesOf(cursor)
	return places != nil && slices.EqualFunc(places, placesOf(goal), func(at, goal engine.Cursor) bool { return !goal.Behind(at) })
}

// placesOf returns the place in each shard, or nil for a text that is no cursor.
func placesOf(text string) (places []engine.Cursor) {
	for part := range strings.SplitSeq(text, "_") {
		record, number, _ := strings.Cut(part, ".")
		at, badRecord := strconv.ParseUint(record, 10, 64)
		n, badNumber := strconv.ParseUint(number, 10, 32)
		place := engine.Cursor{At: engine.Position(at), N: uint32(n)}
		if badRecord != nil || badNumber != nil || place.IsZero() {
			return nil
		}
		places = append(places, place)
	}
	return places
}
