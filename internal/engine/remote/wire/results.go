package wire

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Progress is CBOR, and each action sends it. Coding it by reflection takes a quarter of
// the processor time of an order on PostgreSQL. This file writes and reads the CBOR of the frequent case directly:
// the announcements of actions, their values, notes, and a question. It leaves all other progress to the library, which reads both forms.

// The major types of CBOR, and its bytes that stand alone (RFC 8949).
const (
	cborNumber = 0 << 5
	cborBytes  = 2 << 5
	cborText   = 3 << 5

	cborOpenArray = "\x9f" // of an indefinite length
	cborOpenMap   = "\xbf"
	cborClose     = "\xff"
	cborTrue      = "\xf5"
)

// The fixed parts of the direct form. A name begins with cborText plus its length.
const (
	progressBegin   = cborOpenMap + "\x67Results" + cborOpenArray
	progressLazy    = "\x64Lazy" + cborTrue
	resultHi        = cborOpenMap + "\x62ID\xa2\x62Hi"
	resultLo        = "\x62Lo"
	resultName      = "\x64Name"
	resultValue     = "\x67Outcome\xa1\x65Value"
	resultRan       = "\x63Ran"
	resultNext      = "\x64Next"
	resultNote      = "\x64Note"
	resultLasts     = "\x65Lasts" + cborTrue
	resultInput     = "\x65Input"
	resultEnded     = "\x65Ended"
	resultDoubt     = "\x65Doubt" + cborTrue
	resultKeyLife   = "\x61L"
	resultUsualLife = resultKeyLife + "\x20" // -1
)

// progress is rare for an engine.Progress.
func (c *coder) progress(n protowire.Number, p **engine.Progress) {
	switch {
	case !c.reading && *p != nil && !isPlainProgress(*p):
		rare(c, n, p)
	case !c.field(n, protowire.BytesType, *p != nil):
	case c.reading:
		b := c.delimited()
		if g, ok := readPlainProgress(b); ok {
			*p = g
		} else {
			c.fail(decoding.Unmarshal(b, p))
		}
	default:
		c.b = appendDelimitedProgress(c.b, *p)
	}
}

// appendDelimitedProgress appends the direct form behind its length. It copies the results once, unless the length needs more bytes than their sum.
func appendDelimitedProgress(b []byte, g *engine.Progress) []byte {
	const perResult, behind = 128, 64 // the usual sizes of the rest of a result, and of the rest of a call
	size := 0
	for i := range g.Results {
		size += perResult + len(g.Results[i].Outcome.Value)
	}
	start, guessed := len(b), protowire.SizeVarint(uint64(size))
	b = appendPlainProgress(slices.Grow(b, guessed+size+behind)[:start+guessed], g)
	var length [binary.MaxVarintLen64]byte
	return slices.Replace(b, start, start+guessed, binary.AppendUvarint(length[:0], uint64(len(b)-start-guessed))...)
}

// isPlainProgress reports whether g has no other fields than those of the direct form.
// TestOtherProgressIsNotPlain finds a field that was forgotten here.
func isPlainProgress(g *engine.Progress) bool {
	for i := range g.Results {
		r := &g.Results[i]
		if r.Ran < 0 || r.KeyLife < -1 || r.Outcome.Failure != nil || r.Outcome.Tail != nil || r.Attempts != 0 || r.NamedWaits != 0 || r.Unexpected != 0 || r.Withdrawn ||
			r.Streak != 0 || r.Expired != 0 || r.OnRelease || !r.Since.IsZero() || r.NotDone || r.AtMostOnce || !r.Unreplied.IsZero() {
			return false
		}
	}
	return (len(g.Results) > 0 || g.Ask != nil) && (g.Ask == nil || isPlainAsk(g.Ask)) && g.Undo == nil && g.Abandoned.IsZero() &&
		!g.Hastens && g.Close.IsZero() && g.Idle == 0 &&
		g.Awaits == nil && g.Poll.IsZero() && g.Join == nil && g.Withdraw.IsZero() && !g.AwaitsLosers && g.Stay == nil && !g.Shielded && g.DropUndos == nil &&
		g.Adoptions == nil && g.AwaitsUndo.IsZero() && g.WakeAt.IsZero() && g.Refuses == "" && g.TakeBack.IsZero() && !g.OutlastsCancel
}

func appendPlainProgress(b []byte, g *engine.Progress) []byte {
	b = append(b, progressBegin...)
	for i := range g.Results {
		r := &g.Results[i]
		b = appendHead(b, resultHi, cborNumber, r.ID.Hi)
		b = appendHead(b, resultLo, cborNumber, r.ID.Lo)
		b = appendText(b, resultName, r.Name)
		b = appendBytes(b, resultValue, r.Outcome.Value)
		if r.Ran != 0 {
			b = appendHead(b, resultRan, cborNumber, uint64(r.Ran))
		}
		b = appendTime(b, resultNext, r.Next)
		if r.Doubt {
			b = append(b, resultDoubt...)
		}
		if r.KeyLife > 0 {
			b = appendHead(b, resultKeyLife, cborNumber, uint64(r.KeyLife))
		} else if r.KeyLife < 0 {
			b = append(b, resultUsualLife...)
		}
		if r.Lasts {
			b = append(b, resultLasts...)
		}
		if r.Input != 0 {
			b = appendHead(b, resultInput, cborNumber, r.Input)
		}
		b = appendTime(b, resultEnded, r.Ended)
		if r.Note != 0 {
			b = appendHead(b, resultNote, cborNumber, uint64(r.Note))
		}
		b = append(b, cborClose...)
	}
	if b = append(b, cborClose...); g.Ask != nil {
		b = appendPlainAsk(b, g.Ask)
	}
	if g.Waits {
		b = append(b, progressWaits...)
	}
	if g.Lazy {
		b = append(b, progressLazy...)
	}
	return append(b, cborClose...)
}

// eightBytes in the first byte of an item says that its number or length follows in 8 bytes.
const eightBytes = 27

// appendHead appends a fixed part, and the head of the item that follows it.
func appendHead(b []byte, part string, major byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append(b, part...), major|eightBytes), n)
}

// readPlainProgress returns false unless b has the direct form.
func readPlainProgress(b []byte) (*engine.Progress, bool) {
	in := plainReader(b)
	if !in.skip(progressBegin) {
		return nil, false
	}
	room := &struct { // one allocation for a result, a page of the trail and the announcement of the next action
		engine.Progress
		results [3]engine.Result
	}{}
	g := &room.Progress
	g.Results = room.results[:0]
	for !in.skip(cborClose) {
		r, ok := in.result()
		if !ok || len(g.Results) == maxElements {
			return nil, false
		}
		g.Results = append(g.Results, r)
	}
	if len(g.Results) == 0 {
		g.Results = nil
	}
	ask, ok := in.ask()
	g.Ask, g.Waits, g.Lazy = ask, in.skip(progressWaits), in.skip(progressLazy)
	return g, ok && string(in) == cborClose
}

// plainReader is the unread part of the direct form. A method that returns false has read nothing, except for result.
type plainReader []byte

func (in *plainReader) result() (r engine.Result, ok bool) {
	r.ID.Hi, ok = in.head(resultHi, cborNumber)
	if !ok {
		return r, false
	}
	r.ID.Lo, _ = in.head(resultLo, cborNumber)
	r.Name = string(in.content(resultName, cborText))
	r.Outcome.Value = bytes.Clone(in.content(resultValue, cborBytes))
	ran, _ := in.head(resultRan, cborNumber)
	r.Ran = time.Duration(ran)
	if !in.time(resultNext, &r.Next) {
		return r, false
	}
	r.Doubt = in.skip(resultDoubt)
	life, isStated := in.head(resultKeyLife, cborNumber)
	if r.KeyLife = time.Duration(life); !isStated && in.skip(resultUsualLife) {
		r.KeyLife = -1
	}
	r.Lasts = in.skip(resultLasts)
	r.Input, _ = in.head(resultInput, cborNumber)
	if !in.time(resultEnded, &r.Ended) {
		return r, false
	}
	note, _ := in.head(resultNote, cborNumber)
	r.Note = engine.Note(note)
	return r, note <= math.MaxUint8 && max(ran, life) <= math.MaxInt64 && in.skip(cborClose)
}

func (in *plainReader) skip(part string) (ok bool) {
	*in, ok = bytes.CutPrefix(*in, []byte(part))
	return ok
}

// head reads what appendHead writes.
func (in *plainReader) head(part string, major byte) (uint64, bool) {
	rest := *in
	if !rest.skip(part) || len(rest) < 9 || rest[0] != major|eightBytes {
		return 0, false
	}
	*in = rest[9:]
	return binary.BigEndian.Uint64(rest[1:]), true
}

// content reads a head with its bytes or its text. It returns nil if they are not next.
func (in *plainReader) content(part string, major byte) []byte {
	rest := *in
	n, ok := rest.head(part, major)
	if !ok || n > uint64(len(rest)) {
		return nil
	}
	*in = rest[n:]
	return rest[:n]
}
