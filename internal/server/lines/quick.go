package lines

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// quick decodes the lines of plain calls, actions and ends without the reflection of
// package json. It gives up at anything unusual, such as white space or an escape in a name.
type quick struct {
	rest   []byte
	gaveUp bool
}

// decodeQuickly returns nil if package json has to decode the line.
func decodeQuickly(line []byte) *Message {
	q, m := quick{rest: line}, &Message{}
	for more := q.want('{'); more; more = q.more() {
		switch string(q.name()) {
		case "op":
			m.Op = string(q.text())
		case "n":
			m.N = q.number()
		case "run":
			m.Run = q.number()
		case "of":
			m.Of = q.number()
		case "now":
			m.Now = q.number()
		case "to":
			for i, before := range []byte("[,") {
				q.want(before)
				m.To[i] = string(q.text())
			}
			q.want(']')
		case "method":
			m.Method = string(q.text())
		case "name":
			m.Name = string(q.text())
		case "key":
			m.Key = string(q.text())
		case "input":
			m.Input = bytes.Clone(q.value())
		case "value":
			m.Value = bytes.Clone(q.value())
		case "set":
			q.fields(m)
		default:
			return nil
		}
	}
	if q.gaveUp || len(q.rest) > 0 {
		return nil
	}
	return m
}

func (q *quick) fields(m *Message) {
	if m.Set == nil {
		m.Set = map[string]json.RawMessage{}
	}
	for more := q.want('{'); more; more = q.more() {
		name := q.name()
		m.Set[string(name)] = bytes.Clone(q.value())
	}
}

// want passes over one byte, and reports whether decoding continues.
func (q *quick) want(c byte) bool {
	if q.gaveUp = q.gaveUp || len(q.rest) == 0 || q.rest[0] != c; !q.gaveUp {
		q.rest = q.rest[1:]
	}
	return !q.gaveUp
}

// more reports whether an object has another member.
func (q *quick) more() bool {
	if len(q.rest) > 0 && q.rest[0] == '}' {
		q.rest = q.rest[1:]
		return false
	}
	return q.want(',')
}

func (q *quick) name() []byte {
	defer q.want(':')
	return q.text()
}

func (q *quick) text() (s []byte) {
	q.want('"')
	n := 0
	for n < len(q.rest) && q.rest[n] >= ' ' && q.rest[n] != '"' && q.rest[n] != '\\' {
		n++
	}
	s, q.rest = q.rest[:n], q.rest[n:]
	q.want('"')
	return s
}

func (q *quick) number() int64 {
	n, err := strconv.ParseInt(string(q.value()), 10, 64)
	q.gaveUp = q.gaveUp || err != nil
	return n
}

// value returns the value of a member.
func (q *quick) value() (v []byte) {
	depth, quoted := 0, false
	for n := 0; n < len(q.rest); n++ {
		switch c := q.rest[n]; {
		case c == '\\':
			n++
		case c == '"':
			quoted = !quoted
		case quoted:
		case depth == 0 && (c == ',' || c == '}' || c <= ' '):
			v, q.rest = q.rest[:n], q.rest[n:]
			q.gaveUp = q.gaveUp || !json.Valid(v)
			return v
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
	}
	q.gaveUp = true
	return nil
}
