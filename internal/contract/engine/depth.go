package engine

// DepthLimit bounds the nesting of arrays and objects in a value that is shown inside another document.
// Decoders of JSON stop at 10,000 levels, and the document needs some of them.
const DepthLimit = 9_990

// TooDeep reports whether a JSON text is nested more than DepthLimit levels deep.
func TooDeep(text []byte) bool {
	if len(text) <= 2*DepthLimit {
		return false
	}
	depth, quoted := 0, false
	for i := 0; i < len(text) && depth <= DepthLimit; i++ {
		switch c := text[i]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			i++
		case quoted:
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		}
	}
	return depth > DepthLimit
}
