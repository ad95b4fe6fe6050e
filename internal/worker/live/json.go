package live

import (
	"bufio"
	"bytes"
	"encoding/json"
	"unicode/utf8"
)

// These functions write the bytes of json.Marshal in small parts, so a write that blocks holds no escaped copy of an update.
// They leave errors to the Flush of their writer.

// textPart is the number of a text's bytes that are escaped at once.
const textPart = 512

// writeUpdate writes an update whose value is JSON or empty.
func writeUpdate(w *bufio.Writer, u Update) {
	value, text := u.Value, u.Text
	u.Value, u.Text = nil, ""
	rest, _ := json.Marshal(u) // texts and numbers always encode
	_, _ = w.Write(rest[:len(rest)-1])
	if len(value) > 0 {
		_, _ = w.WriteString(`,"value":`)
		writeValue(w, value)
	}
	if text != "" {
		_, _ = w.WriteString(`,"text":`)
		writeText(w, text)
	}
	_ = w.WriteByte('}')
}

// writeValue writes valid JSON without white space, and with the escapes for HTML.
func writeValue(w *bufio.Writer, value []byte) {
	from, quoted := 0, false
	for i := 0; i < len(value); i++ {
		size, replacement := 1, ""
		switch c := value[i]; {
		case c == '\\':
			i++
			continue
		case c == '"':
			quoted = !quoted
			continue
		case c <= ' ' && !quoted:
		case c == '<':
			replacement = `\u003c`
		case c == '>':
			replacement = `\u003e`
		case c == '&':
			replacement = `\u0026`
		case c == 0xe2 && bytes.HasPrefix(value[i:], []byte("\u2028")):
			size, replacement = 3, `\u2028`
		case c == 0xe2 && bytes.HasPrefix(value[i:], []byte("\u2029")):
			size, replacement = 3, `\u2029`
		default:
			continue
		}
		_, _ = w.Write(value[from:i])
		_, _ = w.WriteString(replacement)
		from = i + size
	}
	_, _ = w.Write(value[from:])
}

// writeText writes a text as a JSON string.
func writeText(w *bufio.Writer, text string) {
	_ = w.WriteByte('"')
	for text != "" {
		end := min(textPart, len(text))
		for end < len(text) && !utf8.RuneStart(text[end]) {
			end++
		}
		part, _ := json.Marshal(text[:end]) // texts always encode
		_, _ = w.Write(part[1 : len(part)-1])
		text = text[end:]
	}
	_ = w.WriteByte('"')
}
