package jsonstream

import "errors"

var errNotUTF8 = errors.New("not UTF-8: save it as UTF-8")

// stepInCharacter takes a byte of a character outside of ASCII. The ranges are those of RFC 3629, section 4.
func (s *Scanner) stepInCharacter(c byte) error {
	low, high := s.low, s.high
	s.low, s.high = 0x80, 0xbf
	switch {
	case s.AnyBytes:
		return nil
	case s.state == inCharacter && (c < low || c > high), s.state == inString && (c < 0xc2 || c > 0xf4):
		return errNotUTF8
	case s.state == inCharacter:
		s.left--
	case c < 0xe0:
		s.left = 1
	case c == 0xe0:
		s.left, s.low = 2, 0xa0
	case c == 0xed:
		s.left, s.high = 2, 0x9f
	case c < 0xf0:
		s.left = 2
	case c == 0xf0:
		s.left, s.low = 3, 0x90
	case c == 0xf4:
		s.left, s.high = 3, 0x8f
	default:
		s.left = 3
	}
	if s.state = inCharacter; s.left == 0 {
		s.state = inString
	}
	return nil
}

func (at state) mayEndNumber() bool {
	return at == afterZero || at == inInteger || at == inFraction || at == inExponent
}

// stepInNumber takes a byte of a number. It does not use the byte behind the number.
func (s *Scanner) stepInNumber(c byte) (isUsed bool, _ error) {
	isDigit, at := '0' <= c && c <= '9', s.state
	switch isWhole := at == afterZero || at == inInteger; {
	case at == afterMinus && c == '0':
		s.state = afterZero
	case isDigit && (at == afterMinus || at == inInteger):
		s.state = inInteger
	case isWhole && c == '.':
		s.state = afterPoint
	case isDigit && (at == afterPoint || at == inFraction):
		s.state = inFraction
	case (isWhole || at == inFraction) && (c == 'e' || c == 'E'):
		s.state = afterE
	case at == afterE && (c == '+' || c == '-'):
		s.state = afterSign
	case isDigit && at >= afterE:
		s.state = inExponent
	case at.mayEndNumber():
		s.endValue()
		return false, nil
	default:
		return false, unexpected(c)
	}
	return true, nil
}
