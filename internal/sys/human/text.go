// Package human reads text as people type and save it, and shows their text without its effects on a
// terminal. It has the one parser for durations and the one for sizes. Its functions are pure.
package human

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Text returns saved text as UTF-8 without a byte-order mark. It decodes UTF-16, as Windows
// writes it, and returns all other bytes as they are.
func Text(b []byte) []byte {
	if len(b) >= 2 && len(b)%2 == 0 {
		for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
			if first := order.Uint16(b); first != 0xfeff && (first == 0 || first >= utf8.RuneSelf) {
				continue
			}
			if text, ok := fromUTF16(b, order); ok {
				return text
			}
		}
	}
	return bytes.TrimPrefix(b, []byte("\ufeff"))
}

// fromUTF16 decodes text that is well formed. Without a mark it must be mostly ASCII, so that
// a binary secret is not taken for it.
func fromUTF16(b []byte, order binary.ByteOrder) ([]byte, bool) {
	units, ascii := make([]uint16, len(b)/2), 0
	for i := range units {
		if units[i] = order.Uint16(b[2*i:]); units[i] < utf8.RuneSelf {
			ascii++
		}
	}
	runes := utf16.Decode(units)
	if units[0] != 0xfeff && 2*ascii <= len(units) || !slices.Equal(utf16.Encode(runes), units) {
		return nil, false
	}
	return []byte(strings.TrimPrefix(string(runes), "\ufeff")), true
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Lines is Text with a line feed at the end of each line.
func Lines(b []byte) string { return lineEnds.Replace(string(Text(b))) }

// JSON returns saved JSON as UTF-8. Its error begins with "not", and gives the line and the column.
func JSON(b []byte) ([]byte, error) {
	b = Text(b)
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
	err := json.Unmarshal(b, new(json.RawMessage))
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
