package webhook

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// room is the number of bytes that users' texts may take in the JSON of a notice, each in its member and again in Text.
type room struct{ name, error int }

var (
	usualRoom = room{name: 160, error: 1000} // the notice has less than 4 KiB
	leastRoom = room{name: 40, error: 80}    // less than 1 KiB, for a receiver that has answered 413
)

const ellipsis = "..."

// shortened returns the beginning of a text that takes up to a number of bytes in JSON, also as plain returns it.
func shortened(text string, bytes int) string {
	size := func(s string) int {
		member, _ := json.Marshal(s) // a string has an encoding
		inText, _ := json.Marshal(plain(s))
		return max(len(member), len(inText)) - len(`""`)
	}
	if len(text) <= bytes && size(text) <= bytes {
		return text
	}
	runes := []rune(text[:min(len(text), bytes)])
	for size(string(runes)+ellipsis) > bytes {
		runes = runes[:len(runes)-1-len(runes)/16]
	}
	return string(runes) + ellipsis
}

var (
	// Slack's markup needs angle brackets, and Slack and Mattermost show these entities as the characters.
	entities = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	// Other chats take @channel for a mention, and [text](url) for a link. A mail address is no mention.
	markup = regexp.MustCompile(`(?:^|[^\pL\pN])@+|\]\(`)
)

const zeroWidthSpace = "\u200b"

// plain returns a user's text as one line that a chat or a terminal shows without mentioning anybody, or hiding the target of a link.
func plain(text string) string {
	text = markup.ReplaceAllStringFunc(human.Visible(text, ""), func(found string) string {
		if found == "](" {
			return "]" + zeroWidthSpace + "("
		}
		return found + zeroWidthSpace
	})
	return entities.Replace(text)
}
