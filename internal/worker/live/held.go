package live

import "unicode/utf8"

// A reader holds more than the recorded bytes of an update: also the decoded value, and the JSON on its way to a client. That JSON
// has six bytes for a character such as "<". So a reader claims room for the worst case, and returns the surplus when it has the update.

const (
	plainCopies = 2   // the recorded and the decoded value
	escapedSize = 6   // of \u003c
	updateBytes = 192 // of an Update with its cursor, without value and text
)

// mostHeld returns the claim for updates with a recorded size, whose text is not known yet.
func mostHeld(size int) int {
	return min(size, freeBytes) + max(size-freeBytes, 0)*(plainCopies+escapedSize)
}

// heldFor returns the bytes that a reader holds for a value or a text.
func heldFor[T ~string | ~[]byte](text T) int {
	held, binary := (plainCopies+1)*len(text), !utf8.Valid([]byte(text))
	for i := range len(text) {
		if c := text[i]; c < ' ' || c == '<' || c == '>' || c == '&' || binary && c >= utf8.RuneSelf {
			held += escapedSize - 1
		}
	}
	return held
}

// heldForUpdates returns the claim for some updates. It exceeds no mostHeld of their size, so small updates need no room.
func heldForUpdates(updates []Update) int {
	size, held, entries := 0, 0, 0
	for i := range updates {
		u := &updates[i]
		size += len(u.Value) + len(u.Text) + len(u.Action)
		held += heldFor(u.Value) + heldFor(u.Text) + heldFor(u.Action)
		if u.Kind == Entry {
			entries++
		}
	}
	return min(mostHeld(size+overhead(entries)), held+overhead(entries))
}

// overhead returns the bytes that entries count beside their values. The first entry counts none.
func overhead(entries int) int { return max(entries-1, 0) * updateBytes }
