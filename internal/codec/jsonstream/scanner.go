// Package jsonstream checks JSON that is never in memory as a whole. The decoder of encoding/json/jsontext holds each token, and
// a large value is mostly one string. A Scanner accepts the same texts as json.Valid, and holds only the open brackets.
package jsonstream

import (
	"fmt"
	"strings"
)

// mostLevels is the nesting at which the decoders of encoding/json stop.
const mostLevels = 10_000

// state is what a Scanner expects next. White space may precede the states up to afterValue.
type state uint8

const (
	value state = iota
	valueOrEnd
	name
	nameOrEnd
	colon
	afterValue

	inString
	inEscape
	inHex
	inCharacter
	inWord

	afterMinus
	afterZero
	inInteger
	afterPoint
	inFraction
	afterE
	afterSign
	inExponent
)

// Scanner checks one JSON text, piece by piece. Its errors begin with "not". The zero value is ready.
type Scanner struct {
	// Compact removes white space, as json.Compact does. It may change between calls.
	Compact bool
	// AnyBytes accepts strings that are not UTF-8.
	AnyBytes bool
	// Members makes Scan stop at both ends of the value of each member of the outermost object.
	Members bool

	state     state
	closers   []byte // of the open arrays and objects
	deepest   int
	offset    int64
	isName    bool   // the open string is the name of a member
	inMember  bool   // see Members
	word      string // the rest of true, false or null
	left      int    // hexadecimal digits, or bytes of a character
	low, high byte   // bound the next byte of a character
}

// Deepest returns the most arrays and objects that were open at once.
func (s *Scanner) Deepest() int { return s.deepest }

// InMember reports whether the next byte belongs to the value of a member: see Members.
func (s *Scanner) InMember() bool { return s.inMember }

// Scan checks the next bytes, and returns the number n of those that it has used. They are p[:kept] afterwards, since Compact changes p.
// Without Members it uses all.
func (s *Scanner) Scan(p []byte) (kept, n int, err error) {
	from, was := 0, s.inMember // p[from:n] is still to be kept
	for n < len(p) && err == nil && s.inMember == was {
		c, isUsed := p[n], true
		switch {
		case s.state == inString && isPlain(c):
			for n++; n < len(p) && isPlain(p[n]); n++ {
			}
			continue
		case s.state > afterValue || !isSpace(c):
			isUsed, err = s.step(c)
		case s.Compact:
			kept, from = kept+copy(p[kept:], p[from:n]), n+1
		}
		if isUsed && err == nil {
			n++
		}
	}
	if s.offset += int64(n); err != nil {
		return 0, n, fmt.Errorf("%w (at byte %d)", err, s.offset+1)
	}
	if from == 0 { // p stays untouched
		return n, n, nil
	}
	return kept + copy(p[kept:], p[from:n]), n, nil
}

// End checks that the text is complete.
func (s *Scanner) End() error {
	if len(s.closers) > 0 || s.state != afterValue && !s.state.mayEndNumber() {
		return fmt.Errorf("not JSON: unexpected end of JSON input (after %d bytes)", s.offset)
	}
	return nil
}

func isPlain(c byte) bool { return c >= ' ' && c < 0x80 && c != '"' && c != '\\' }
func isSpace(c byte) bool { return c == ' ' || c == '\n' || c == '\t' || c == '\r' }

func unexpected(c byte) error { return fmt.Errorf("not JSON: invalid character %+q", c) }

// step takes a byte. If it does not use the byte, the next state does.
func (s *Scanner) step(c byte) (isUsed bool, _ error) {
	switch {
	case s.state >= afterMinus:
		return s.stepInNumber(c)
	case s.state > afterValue:
		return true, s.stepInToken(c)
	case s.state == value && s.Members && !s.inMember && len(s.closers) == 1 && s.closers[0] == '}':
		s.inMember = true
		return false, nil
	}
	return true, s.stepBetweenTokens(c)
}

func (s *Scanner) stepBetweenTokens(c byte) error {
	closer := byte(0)
	if len(s.closers) > 0 {
		closer = s.closers[len(s.closers)-1]
	}
	switch mayClose := s.state == valueOrEnd || s.state == nameOrEnd || s.state == afterValue; {
	case mayClose && closer != 0 && c == closer:
		s.closers = s.closers[:len(s.closers)-1]
		s.endValue()
	case s.state <= valueOrEnd:
		return s.beginValue(c)
	case s.state <= nameOrEnd && c == '"':
		s.state, s.isName = inString, true
	case s.state == colon && c == ':', s.state == afterValue && c == ',' && closer == ']':
		s.state = value
	case s.state == afterValue && c == ',' && closer == '}':
		s.state = name
	default:
		return unexpected(c)
	}
	return nil
}

func (s *Scanner) beginValue(c byte) error {
	switch c {
	case '[':
		s.state, s.closers = valueOrEnd, append(s.closers, ']')
	case '{':
		s.state, s.closers = nameOrEnd, append(s.closers, '}')
	case '"':
		s.state, s.isName = inString, false
	case 't':
		s.state, s.word = inWord, "rue"
	case 'f':
		s.state, s.word = inWord, "alse"
	case 'n':
		s.state, s.word = inWord, "ull"
	case '-':
		s.state = afterMinus
	default:
		s.state = afterMinus // the same bytes may follow
		_, err := s.stepInNumber(c)
		return err
	}
	if s.deepest = max(s.deepest, len(s.closers)); s.deepest > mostLevels {
		return fmt.Errorf("not JSON: it has more than %d levels", mostLevels)
	}
	return nil
}

func (s *Scanner) endValue() {
	s.state, s.inMember = afterValue, s.inMember && len(s.closers) > 1
}

// stepInToken takes a byte of a word, or a byte of a string that is not plain.
func (s *Scanner) stepInToken(c byte) error {
	switch {
	case s.state == inWord && c == s.word[0]:
		if s.word = s.word[1:]; s.word == "" {
			s.endValue()
		}
	case s.state == inString && c == '"' && s.isName:
		s.state = colon
	case s.state == inString && c == '"':
		s.endValue()
	case s.state == inString && c == '\\':
		s.state = inEscape
	case s.state == inString && c >= 0x80, s.state == inCharacter:
		return s.stepInCharacter(c)
	case s.state == inEscape && c == 'u':
		s.state, s.left = inHex, 4
	case s.state == inEscape && strings.IndexByte(`"\/bfnrt`, c) >= 0:
		s.state = inString
	case s.state == inHex && strings.IndexByte("0123456789abcdefABCDEF", c) >= 0:
		if s.left--; s.left == 0 {
			s.state = inString
		}
	default:
		return unexpected(c)
	}
	return nil
}
