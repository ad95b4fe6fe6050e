package exactjson

import (
	"bytes"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Most bytes of a large value are in its strings. This file writes and reads them as encoding/json does, but passes over
// ordinary text eight bytes at a time, and copies it once. FuzzPlainJSON and FuzzFlatStructs compare the two.
// With jsontext, an order whose results are long texts takes over twice the CPU time.

const (
	ones  = 0x0101010101010101
	highs = 0x8080808080808080
)

func word[S string | []byte](s S) uint64 {
	_ = s[7]
	return uint64(s[0]) | uint64(s[1])<<8 | uint64(s[2])<<16 | uint64(s[3])<<24 | uint64(s[4])<<32 | uint64(s[5])<<40 | uint64(s[6])<<48 | uint64(s[7])<<56
}

// ordinaryPrefix returns the number of bytes at the beginning of s that are printable ASCII, and none of " & < > and \.
func ordinaryPrefix[S string | []byte](s S) int {
	i := 0
	for ; i+8 <= len(s); i += 8 {
		// Subtracting sets the high bit of a byte that is less than the subtrahend. The borrow changes only later bytes. The quote and
		// the ampersand differ in one bit, and so do the two angle brackets.
		w := word(s[i : i+8])
		quote, angle, backslash := (w|4*ones)^'&'*ones, (w|2*ones)^'>'*ones, w^'\\'*ones
		if special := (w | (w - ' '*ones) | (quote - ones) | (angle - ones) | (backslash - ones)) & highs; special != 0 {
			return i + bits.TrailingZeros64(special)/8
		}
	}
	for ; i < len(s); i++ {
		if c := s[i]; c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			break
		}
	}
	return i
}

// likelySize returns the size of the JSON of s, with room for the line breaks and quotes of prose.
func likelySize(s string) int { return len(s) + len(s)/64 + len(`""`) }

// The characters that have an escape of one letter, and these letters.
const escaped, escapeLetters = "\"\\\b\f\n\r\t", `"\bfnrt`

// appendString appends the JSON of s. It returns nil if s is not valid UTF-8.
func appendString(b []byte, s string) []byte {
	const hex = "0123456789abcdef"
	b = append(slices.Grow(b, likelySize(s)), '"')
	for i := 0; ; { // s[:i] needs no escape, and is not appended yet
		if i < len(s) && s[i] < utf8.RuneSelf {
			i += ordinaryPrefix(s[i:])
		}
		if i == len(s) {
			return append(append(b, s...), '"')
		}
		r, size := utf8.DecodeRuneInString(s[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			return nil
		case size > 1 && r != '\u2028' && r != '\u2029':
			i += size
			continue
		}
		b = append(append(b, s[:i]...), '\\')
		if k := strings.IndexByte(escaped, s[i]); k >= 0 {
			b = append(b, escapeLetters[k])
		} else {
			b = append(b, 'u', hex[r>>12], hex[r>>8&15], hex[r>>4&15], hex[r&15])
		}
		s, i = s[i+size:], 0
	}
}

// cutString decodes the JSON string at the beginning of b. It returns false for an invalid string, and for the escapes that only
// encoding/json reads: those of surrogates, and "\/".
func cutString(b []byte) (s string, rest []byte, ok bool) {
	if len(b) == 0 || b[0] != '"' {
		return "", nil, false
	}
	var text strings.Builder
	b = b[1:]
	for i := 0; i < len(b); { // b[:i] has no escape, and is not in text yet
		switch c := b[i]; {
		case c == '"' && text.Len() == 0:
			return string(b[:i]), b[i+1:], true
		case c == '"':
			text.Write(b[:i])
			return text.String(), b[i+1:], true
		case c == '\\':
			r, size := unescape(b[i:])
			if size == 0 {
				return "", nil, false
			}
			if text.Len() == 0 {
				text.Grow(i + lengthOfString(b[i:]))
			}
			text.Write(b[:i])
			text.WriteRune(r)
			b, i = b[i+size:], 0
		case c < ' ':
			return "", nil, false
		case c >= utf8.RuneSelf:
			r, size := utf8.DecodeRune(b[i:])
			if i += size; r == utf8.RuneError && size == 1 {
				return "", nil, false
			}
		default:
			i += 1 + ordinaryPrefix(b[i+1:])
		}
	}
	return "", nil, false
}

// lengthOfString estimates the bytes before the quote that ends a string. A backslash at the very end makes the estimate too high.
func lengthOfString(b []byte) (n int) {
	for {
		i := bytes.IndexByte(b[n:], '"')
		if i < 0 {
			return len(b)
		}
		if n += i + 1; n < 2 || b[n-2] != '\\' {
			return n
		}
	}
}

// unescape decodes the escape at the beginning of b. The size is 0 if cutString does not read it.
func unescape(b []byte) (r rune, size int) {
	if len(b) < 2 {
		return 0, 0
	}
	if k := strings.IndexByte(escapeLetters, b[1]); k >= 0 {
		return rune(escaped[k]), 2
	}
	if len(b) < 6 || b[1] != 'u' {
		return 0, 0
	}
	n, err := strconv.ParseUint(string(b[2:6]), 16, 16)
	if err != nil || utf16.IsSurrogate(rune(n)) {
		return 0, 0
	}
	return rune(n), 6
}
