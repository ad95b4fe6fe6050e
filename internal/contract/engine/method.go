package engine

// SameName reports whether two names of methods are one. The case of ASCII letters and
// underscores do not count, so that each language keeps its style: placeOrder, place_order,
// PlaceOrder.
func SameName(a, b string) bool {
	for {
		switch {
		case a != "" && a[0] == '_':
			a = a[1:]
		case b != "" && b[0] == '_':
			b = b[1:]
		case a == "" || b == "":
			return a == b
		case lower(a[0]) != lower(b[0]):
			return false
		default:
			a, b = a[1:], b[1:]
		}
	}
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// Method returns the method with exactly this name, or else the first one with the
// [SameName], or nil.
func (t *Type) Method(name string) (found *Method) {
	for i := range t.Methods {
		switch m := &t.Methods[i]; {
		case m.Name == name:
			return m
		case found == nil && SameName(m.Name, name):
			found = m
		}
	}
	return found
}

// Reads reports whether the type has a read-only method of this name.
func (t *Type) Reads(name string) bool {
	m := t.Method(name)
	return m != nil && m.ReadOnly
}
