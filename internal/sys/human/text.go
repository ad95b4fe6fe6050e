// Package human reads text as people type and save it, and shows their text without its effects on a
// terminal. It has the one parser for durations and the one for sizes.
package human

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	encodings "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text returns saved text as UTF-8 without a byte-order mark. It decodes UTF-16 that has such a mark, as Windows writes it.
// Its error begins with "not". It is for text only: a binary secret may begin like a mark.
func Text(b []byte) ([]byte, error) {
	b, _, err := transform.Bytes(encodings.BOMOverride(transform.Nop), b)
	if err != nil || bytes.IndexByte(b, 0) >= 0 {
		return nil, errors.New("not UTF-8: it has NUL bytes, as UTF-16 without a byte-order mark has: save it as UTF-8")
	}
	return b, nil
}

// TextReader is Text for a stream. It leaves NUL bytes to its reader.
func TextReader(r io.Reader) io.Reader {
	return transform.NewReader(r, encodings.BOMOverride(transform.Nop))
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Lines is Text with a line feed at the end of each line.
func Lines(b []byte) (string, error) {
	b, err := Text(b)
	return lineEnds.Replace(string(b)), err
}

// ReadLines returns the Lines of a file. Its error names the file.
func ReadLines(file string) (string, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text, err := Lines(b)
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	return text, nil
}

// JSON returns saved JSON as UTF-8. Its error begins with "not", and gives the line and the column.
func JSON(b []byte) ([]byte, error) {
	b, err := Text(b)
	if err != nil {
		return nil, err
	}
	if !utf8.Valid(b) {
		at := 0
		for r, n := utf8.DecodeRune(b); r != utf8.RuneError || n > 1; r, n = utf8.DecodeRune(b[at:]) {
			at += n
		}
		return nil, fmt.Errorf("not UTF-8: %s: save it as UTF-8", place(b, at))
	}
	if json.Valid(b) {
		return b, nil
	}
	err = json.Unmarshal(b, new(json.RawMessage))
	e, ok := errors.AsType[*json.SyntaxError](err)
	if !ok || strings.HasPrefix(err.Error(), "unexpected end") {
		return nil, fmt.Errorf("not JSON: %w (%s)", err, place(b, len(b)))
	}
	at := int(e.Offset) - 1
	for at > 0 && !utf8.RuneStart(b[at]) { // the offset is behind the whole character
		at--
	}
	return nil, fmt.Errorf("not JSON: %w (%s)", err, place(b, at))
}

// place returns the line and the column of the byte at an offset.
func place(b []byte, offset int) string {
	before := lineEnds.Replace(string(b[:offset]))
	last := before[strings.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("line %d, column %d", strings.Count(before, "\n")+1, utf8.RuneCountInString(last)+1)
}

// Visible returns text with escapes such as \x1b for control characters, for characters that change
// the direction of writing or are invisible, and for bytes that are not UTF-8. It keeps the characters of except.
func Visible(text, except string) string {
	var out strings.Builder
	for mayJoin := false; text != ""; {
		r, n := utf8.DecodeRuneInString(text)
		disturbs := unicode.IsControl(r) || isInvisible(r) || isJoiner(r) && !mayJoin || r == utf8.RuneError && n == 1
		if disturbs && !strings.Contains(except, text[:n]) {
			out.WriteString(strings.Trim(strconv.QuoteToASCII(text[:n]), `"`))
		} else {
			out.WriteString(text[:n])
		}
		text, mayJoin = text[n:], r >= utf8.RuneSelf && !disturbs
	}
	return out.String()
}

// isInvisible reports whether a character has no shape, or changes the direction or the lines of a text. visible.js of the console has the same list.
func isInvisible(r rune) bool {
	switch r {
	case '\u00ad', '\u061c', '\u115f', '\u1160', '\u180e', '\u200b', '\u200e', '\u200f', '\u3164', '\ufeff', '\uffa0':
		return true
	}
	return r >= '\u2028' && r <= '\u202e' || r >= '\u2060' && r <= '\u206f' || r >= '\ufff9' && r <= '\ufffb'
}

// isJoiner reports whether a character is a joiner or a tag. Persian and emoji need those, but never behind an ASCII character.
func isJoiner(r rune) bool {
	return r == '\u200c' || r == '\u200d' || r >= '\U000e0000' && r <= '\U000e007f'
}
