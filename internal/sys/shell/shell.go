// Package shell writes the commands that Pawl prints for an operator, so that a shell passes each id and name on unchanged: PowerShell
// on Windows, and a POSIX shell elsewhere.
// Ids come from the application's users, and an unquoted $(...) in an id would run when the command is pasted.
//
// The console has the rules for a POSIX shell in shell.js. Both are tested with testdata/commands.json.
package shell

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Command returns a command line with quoted operands. The name ("pawl runs resume") and the flags, which may be empty, are
// copied as they are: quote the value of a flag with Word. If an operand begins with a hyphen, the operands come last, behind "--".
func Command(name, flags string, operands ...string) string {
	return commandOn(runtime.GOOS, name, flags, operands...)
}

func commandOn(goos, name, flags string, operands ...string) string {
	if flags != "" {
		flags = " " + flags
	}
	var words strings.Builder
	for _, operand := range operands {
		words.WriteString(" " + WordOn(goos, operand))
	}
	if slices.ContainsFunc(operands, func(operand string) bool { return strings.HasPrefix(operand, "-") }) {
		return name + flags + " --" + words.String()
	}
	return name + words.String() + flags
}

// Word returns a text as one word of a command. The word has no character that a terminal would hide or interpret.
func Word(text string) string { return WordOn(runtime.GOOS, text) }

// WordOn is Word for the shell of an operating system, which goos names as runtime.GOOS does.
func WordOn(goos, text string) string {
	switch {
	case goos == "windows":
		return powerShellWord(text)
	case strings.ContainsFunc(text, isHidden):
		return escaped(text)
	case text == "" || strings.ContainsFunc(text, needsQuotes):
		return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
	}
	return text
}

func isHidden(r rune) bool { return !unicode.IsPrint(r) || r == utf8.RuneError }

func needsQuotes(r rune) bool {
	return r >= utf8.RuneSelf || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_./:@+,", r)
}

// escaped returns the form $'...' of POSIX.1-2024. A shell without that form reads another name, and runs no part of the text.
func escaped(text string) string {
	word := []byte("$'")
	for _, b := range []byte(text) {
		switch {
		case b == 0: // a shell would end the word here, and so name another id
			word = append(word, `\\000`...)
		case needsQuotes(rune(b)):
			word = fmt.Appendf(word, `\%03o`, b)
		default:
			word = append(word, b)
		}
	}
	return string(word) + "'"
}
