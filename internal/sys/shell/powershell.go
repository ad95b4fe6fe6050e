package shell

import (
	"fmt"
	"strings"
	"unicode/utf16"
)

// singleQuotes are the characters that end a string '...' in PowerShell, unless they are doubled.
const singleQuotes = "'\u2018\u2019\u201a\u201b"

// powerShellWord leaves a plain path without quotes, so that cmd.exe reads it too.
func powerShellWord(text string) string {
	if strings.ContainsFunc(text, isHidden) {
		return powerShellEscaped(text)
	}
	isSpecial := func(r rune) bool { return r == ',' || r != '\\' && needsQuotes(r) }
	// PowerShell reads a leading @ as a variable, and splits a word such as -a.b.
	if !strings.ContainsFunc(text, isSpecial) && strings.IndexAny(text+"@", "@-") > 0 {
		return text
	}
	word := []rune{'\''}
	for _, r := range text {
		if word = append(word, r); strings.ContainsRune(singleQuotes, r) {
			word = append(word, r)
		}
	}
	return string(word) + "'"
}

// powerShellEscaped returns a string "..." that names each special character by its number.
func powerShellEscaped(text string) string {
	word := []byte(`"`)
	for _, unit := range utf16.Encode([]rune(text)) {
		switch {
		case unit == 0: // Windows would end the command line here, and so name another id
			word = append(word, `\000`...)
		case needsQuotes(rune(unit)):
			word = fmt.Appendf(word, "$([char]%d)", unit)
		default:
			word = append(word, byte(unit))
		}
	}
	return string(word) + `"`
}
