package engine

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
)

// ID identifies an invocation. It is drawn from a [Series], and then globally unique;
// or derived, and then always the same for the same parts: of a keyed request, a call
// made once, or the firing of a reminder. The zero ID identifies no invocation.
//
//	Hi   1 bit: derived | 15 bits: 0, for the number of a log | 1 bit: drawn | 47 bits of the series
//	Lo   47 bits: count from 1                                               | 17 bits of the series
//
// Earlier versions drew ids from the number of a session (Hi) and a count (Lo); these
// remain valid.
type ID struct{ Hi, Lo uint64 }

const (
	derived    = 1 << 63
	drawn      = 1 << 47
	seriesBits = 17 // in Lo
	seriesText = 13 // characters
)

// IsZero reports whether the id is the zero ID.
func (id ID) IsZero() bool { return id == ID{} }

// Derived reports whether the id was made by [Derive].
func (id ID) Derived() bool { return id.Hi&derived != 0 }

// Compare orders ids: those of a series in the order in which they were drawn, derived
// ids last.
func (id ID) Compare(other ID) int {
	switch {
	case id.Hi < other.Hi, id.Hi == other.Hi && id.Lo < other.Lo:
		return -1
	case id == other:
		return 0
	}
	return 1
}

// Derive returns the id derived from the given parts. Purpose separates the different
// uses ("key", "once", "reminder"). Parts are length-prefixed, so they may contain any
// bytes.
func Derive(purpose string, parts ...string) ID { return Origin(0).Derive(purpose, parts...) }

// deriveInStep is Derive for a name in a step of an invocation. It allocates nothing, since each action calls it.
func deriveInStep(purpose string, of ID, step uint32, name string) ID {
	var room [192]byte
	var text [idTextBytes]byte
	b := appendPart(appendPart(room[:0], purpose), of.appendText(text[:0]))
	return hashOf(appendPart(appendPart(b, strconv.AppendUint(text[:0], uint64(step), 10)), name))
}

func appendPart[T string | []byte](b []byte, part T) []byte {
	return append(binary.BigEndian.AppendUint64(b, uint64(len(part))), part...)
}

func hashOf(parts []byte) ID {
	sum := sha256.Sum256(parts)
	return ID{Hi: binary.BigEndian.Uint64(sum[:]) | derived, Lo: binary.BigEndian.Uint64(sum[8:])}
}

// OnceID returns the id of the nested call named name that the step of the caller makes
// once: the rule "call once".
func OnceID(caller ID, step uint32, name string) ID {
	return deriveInStep("once", caller, step, name)
}

// Again returns the id of the next action attempt of a call made once: the caller has received the
// error of this one, and has asked for another attempt.
func (id ID) Again() ID { return ID{Hi: id.Hi, Lo: id.Lo + 1} }

// SameCall reports whether two ids are attempts of one call made once.
func (id ID) SameCall(other ID) bool { return id.Hi == other.Hi }

var idText = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz").WithPadding(base32.NoPadding)

// String returns the id as it appears outside: the series and the count for a drawn id
// ("3sv8t2hm9q4xw-1a"), 26 characters for a derived one, and two short numbers ("2-1a")
// for one that an earlier version has drawn.
func (id ID) String() string {
	var text [idTextBytes]byte
	return string(id.appendText(text[:0]))
}

// LogValue implements slog.LogValuer, as [Actor.LogValue] does.
func (id ID) LogValue() slog.Value { return slog.StringValue(id.String()) }

// idTextBytes is the length of the longest text of an id.
const idTextBytes = 33

func (id ID) appendText(b []byte) []byte {
	switch {
	case id.Derived():
		return idText.AppendEncode(b, id.bytes())
	case id.Hi>>47 == 1:
		var series [8]byte
		binary.BigEndian.PutUint64(series[:], id.series())
		return strconv.AppendUint(append(idText.AppendEncode(b, series[:]), '-'), id.Lo>>seriesBits, 16)
	}
	return strconv.AppendUint(append(strconv.AppendUint(b, id.Hi, 16), '-'), id.Lo, 16)
}

// series returns the number of the series from which the id was drawn.
func (id ID) series() uint64 { return id.Hi<<seriesBits | id.Lo&(1<<seriesBits-1) }

// Follows reports whether id was drawn after other, from the same series.
func (id ID) Follows(other ID) bool {
	return id.Hi>>47 == 1 && id.Hi == other.Hi && id.series() == other.series() && id.Lo > other.Lo
}

func (id ID) bytes() []byte {
	var b [16]byte
	binary.BigEndian.PutUint64(b[:8], id.Hi)
	binary.BigEndian.PutUint64(b[8:], id.Lo)
	return b[:]
}

var errBadID = errors.New("not an invocation id")

// ParseID parses the form that [ID.String] returns.
func ParseID(s string) (ID, error) {
	id, ok := parseID(s)
	if !ok || id.String() != s {
		return ID{}, fmt.Errorf("parse id %q: %w", s, errBadID)
	}
	return id, nil
}

func parseID(s string) (id ID, ok bool) {
	first, count, inTwo := strings.Cut(s, "-")
	if inTwo && len(first) < seriesText {
		_, err := fmt.Sscanf(first+" "+count, "%x %x", &id.Hi, &id.Lo)
		return id, err == nil
	}
	b, err := idText.DecodeString(first)
	switch {
	case err != nil:
	case inTwo && len(b) == 8:
		n, err := strconv.ParseUint(count, 16, 64-seriesBits)
		return drawnID(binary.BigEndian.Uint64(b), n), err == nil
	case !inTwo && len(b) == 16:
		return ID{Hi: binary.BigEndian.Uint64(b), Lo: binary.BigEndian.Uint64(b[8:])}, true
	}
	return ID{}, false
}

// SetOf returns some ids as a set.
func SetOf(ids []ID) map[ID]bool {
	set := make(map[ID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}
