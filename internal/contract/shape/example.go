package shape

import "bytes"

// Example returns an empty value with all fields, for a form to begin with. It need not fit.
func (s *Shape) Example() []byte {
	var b bytes.Buffer
	s.example(&b, map[*Shape]bool{})
	return b.Bytes()
}

// exampleBytes is the size from which an example has null for all further values.
const exampleBytes = 4 << 10

var empty = map[string]string{kindNull: "null", kindBoolean: "false", kindInteger: "0", kindNumber: "0", kindString: `""`, kindArray: "[]"}

func (s *Shape) example(b *bytes.Buffer, inside map[*Shape]bool) {
	if s == nil || inside[s] || b.Len() > exampleBytes {
		b.WriteString("null")
		return
	}
	inside[s] = true
	defer delete(inside, s)
	switch {
	case len(s.choices) > 0:
		b.WriteString(s.choices[0].json())
	case len(s.types) > 0 && s.types[0] != kindObject:
		b.WriteString(empty[s.types[0]])
	case len(s.types) > 0 || len(s.names) > 0:
		b.WriteByte('{')
		for i, name := range s.names {
			if i > 0 {
				b.WriteByte(',')
			}
			b.WriteString(quoted(name) + ":")
			s.properties[name].example(b, inside)
		}
		b.WriteByte('}')
	case len(s.all) > 0:
		s.all[0].example(b, inside)
	case len(s.anyOf) > 0:
		s.anyOf[0][0].example(b, inside)
	default:
		b.WriteString("null")
	}
}
