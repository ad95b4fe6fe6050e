package wire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// coder writes or reads the fields of a message in the wire format of Protocol Buffers, with groups for nested
// messages. One function lists the fields of a type for both directions, in the order of their numbers
// (fields.go). A field with its zero value is not written, and a field with an unknown number is skipped.
type coder struct {
	b       []byte // written so far, or not read yet
	reading bool
	err     error // the first one
	// unreadable is the error of the first value in CBOR that could not be read. The other fields are read all the same.
	unreadable error

	// The tag of the next field, which is no longer in b. Next is none at the end of the input, after an error,
	// and while writing.
	next protowire.Number
	typ  protowire.Type
}

// none is greater than the number of any field.
const none protowire.Number = math.MaxInt32

// advance drops the n bytes of a value, and reads the next tag. A negative n is an error of package protowire.
func (c *coder) advance(n int) {
	c.next, c.typ = none, protowire.EndGroupType
	if n >= 0 && n < len(c.b) {
		c.b = c.b[n:]
		c.next, c.typ, n = protowire.ConsumeTag(c.b)
	}
	if n < 0 {
		c.fail(protowire.ParseError(n))
		return
	}
	c.b = c.b[n:]
}

func (c *coder) fail(err error) {
	if err != nil && c.err == nil {
		c.err, c.b, c.next, c.typ = err, nil, none, protowire.EndGroupType
	}
}

// skip drops the fields of the current message whose numbers are below n.
func (c *coder) skip(n protowire.Number) {
	for c.next < n && c.typ != protowire.EndGroupType {
		c.advance(protowire.ConsumeFieldValue(c.next, c.typ, c.b))
	}
}

// field reports whether the value of field n is to be read or written now. Set says whether there is one to write.
func (c *coder) field(n protowire.Number, typ protowire.Type, set bool) bool {
	return (set || c.next <= n) && c.tag(n, typ)
}

func (c *coder) tag(n protowire.Number, typ protowire.Type) bool {
	if c.reading {
		c.skip(n)
		return c.next == n && c.typ == typ
	}
	c.b = binary.AppendUvarint(c.b, protowire.EncodeTag(n, typ))
	return true
}

// begin is field for a nested message, whose fields are followed by a call of end.
func (c *coder) begin(n protowire.Number, set bool) bool {
	there := c.field(n, protowire.StartGroupType, set)
	if there && c.reading {
		c.advance(0)
	}
	return there
}

// end ends the nested message in field n, or with none the input.
func (c *coder) end(n protowire.Number) {
	if !c.reading {
		c.b = protowire.AppendTag(c.b, n, protowire.EndGroupType)
		return
	}
	if c.skip(none); c.next != n || n == none && len(c.b) > 0 {
		c.fail(errUnbalanced)
	}
	c.advance(0)
}

// Most fields of a message are absent. So the function for a kind of field has only the test for that, which the compiler
// inlines, and leaves the work to a second function.

type integer interface {
	~uint8 | ~uint32 | ~uint64 | ~int | ~int32 | ~int64
}

func number[T integer](c *coder, n protowire.Number, p *T) {
	if *p != 0 || c.next <= n {
		codeNumber(c, n, p)
	}
}

func codeNumber[T integer](c *coder, n protowire.Number, p *T) {
	switch {
	case !c.tag(n, protowire.VarintType):
	case c.reading:
		v, size := protowire.ConsumeVarint(c.b)
		*p = T(v)
		c.advance(size)
	default:
		c.b = protowire.AppendVarint(c.b, uint64(*p))
	}
}

func (c *coder) flag(n protowire.Number, p *bool) {
	if *p || c.next <= n {
		c.codeFlag(n, p)
	}
}

func (c *coder) codeFlag(n protowire.Number, p *bool) {
	v := protowire.EncodeBool(*p)
	if codeNumber(c, n, &v); c.reading {
		*p = v != 0
	}
}

// delimited reads a value with a length, and returns it as a part of the input.
func (c *coder) delimited() []byte {
	v, size := protowire.ConsumeBytes(c.b)
	c.advance(size)
	return v
}

func (c *coder) text(n protowire.Number, p *string) {
	if *p != "" || c.next <= n {
		c.codeText(n, p)
	}
}

func (c *coder) codeText(n protowire.Number, p *string) {
	switch {
	case !c.tag(n, protowire.BytesType):
	case c.reading:
		*p = string(c.delimited())
	default:
		c.b = protowire.AppendString(c.b, *p)
	}
}

// bytes keeps nil and empty apart.
func (c *coder) bytes(n protowire.Number, p *[]byte) {
	switch {
	case !c.field(n, protowire.BytesType, *p != nil):
	case c.reading:
		*p = bytes.Clone(c.delimited())
	default:
		c.b = protowire.AppendBytes(c.b, *p)
	}
}

func (c *coder) time(n protowire.Number, p *time.Time) {
	if !c.begin(n, !p.IsZero()) {
		return
	}
	seconds, nanos := p.Unix(), int64(p.Nanosecond())
	if c.reading {
		seconds, nanos = 0, 0
	}
	number(c, 1, &seconds)
	number(c, 2, &nanos)
	if c.end(n); c.reading {
		*p = time.Unix(seconds, nanos)
	}
}

// rare codes a value as CBOR, which takes any type and is slow.
func rare[T any](c *coder, n protowire.Number, p **T) {
	if *p != nil || c.next <= n {
		c.codeCBOR(n, p)
	}
}

// rareList is rare for a list. It keeps nil and empty apart.
func rareList[T any](c *coder, n protowire.Number, p *[]T) {
	if *p != nil || c.next <= n {
		c.codeCBOR(n, p)
	}
}

func (c *coder) codeCBOR(n protowire.Number, p any) {
	switch {
	case !c.tag(n, protowire.BytesType):
	case c.reading:
		c.unreadable = cmp.Or(c.unreadable, decoding.Unmarshal(c.delimited(), p))
	default:
		b, err := encoding.Marshal(p)
		c.b = protowire.AppendBytes(c.b, b)
		c.fail(err)
	}
}

// nested codes a message that is a part of another one.
func nested[T comparable](c *coder, n protowire.Number, p *T, fields func(*coder, *T)) {
	var zero T
	if c.begin(n, !c.reading && *p != zero) {
		fields(c, p)
		c.end(n)
	}
}

// optional codes a message that a pointer refers to, and reports whether there is one.
func optional[T any](c *coder, n protowire.Number, p **T, fields func(*coder, *T)) bool {
	if !c.begin(n, *p != nil) {
		return false
	}
	if c.reading && *p == nil {
		*p = new(T)
	}
	fields(c, *p)
	c.end(n)
	return true
}

// repeated codes a list of messages.
func repeated[T any](c *coder, n protowire.Number, p *[]T, fields func(*coder, *T)) {
	for i := 0; c.begin(n, i < len(*p)); i++ {
		if i == maxElements {
			c.fail(errTooMany)
			return
		}
		if c.reading {
			if i == cap(*p) {
				*p = slices.Grow(*p, i) // append would copy a long list more often
			}
			*p = append(*p, *new(T))
		}
		fields(c, &(*p)[i])
		c.end(n)
	}
}
