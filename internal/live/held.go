package live

// A reader holds more than the recorded bytes of an update: also the decoded value, and the JSON on its way to a client. That JSON
// has six bytes for a character such as "<". So a reader claims room for the worst case, and returns the surplus when it has the update.

const (
	plainCopies = 2 // the recorded and the decoded value
	escapedSize = 6 // of \u003c
)

// mostHeld returns the claim for updates with a recorded size, whose text is not known yet.
func mostHeld(size int) int {
	return min(size, freeBytes) + max(size-freeBytes, 0)*(plainCopies+escapedSize)
}

// heldFor returns the bytes that a reader holds for a value or a text.
func heldFor[T ~string | ~[]byte](text T) int {
	held := (plainCopies + 1) * len(text)
	for i := range len(text) {
		if c := text[i]; c < ' ' || c == '<' || c == '>' || c == '&' {
			held += escapedSize - 1
		}
	}
	return held
}

// heldForUpdates is heldFor for all values and texts of some updates.
func heldForUpdates(updates []Update) (held int) {
	for i := range updates {
		held += heldFor(updates[i].Value) + heldFor(updates[i].Text)
	}
	return held
}
