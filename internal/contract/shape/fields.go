package shape

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

func (c *checker) checkObject(s *Shape, v *value) *misfit {
	present := make(map[string]bool, len(v.names))
	var unlisted []string
	for i, given := range v.names {
		name := s.listedName(given)
		if present[name] {
			return because("it occurs twice").at(fieldStep(given))
		}
		present[name] = true
		of, listed := s.properties[name]
		if !listed {
			of, unlisted = s.others, append(unlisted, given)
		}
		m := c.check(s.keys, &value{kind: kindString, text: given})
		if m == nil {
			m = c.check(of, v.parts[i])
		}
		if m != nil {
			return m.at(fieldStep(given))
		}
	}
	guess := s.others == nil && len(s.names) > 0 && len(unlisted) > 0
	for _, name := range s.names {
		if !guess || present[name] {
			continue
		}
		if i := slices.IndexFunc(unlisted, func(given string) bool { return resembles(given, name) }); i >= 0 {
			return because("there is no such field: did you mean %q?", name).at(fieldStep(unlisted[i]))
		}
	}
	for _, name := range s.required {
		if !present[name] {
			return because("it is missing%s", beside(unlisted)).at(fieldStep(name))
		}
	}
	if guess && v == c.root && len(unlisted) == len(v.names) {
		return because("there is no such field: want one of %q", s.names).at(fieldStep(unlisted[0]))
	}
	return s.checkRange(strconv.Itoa(len(v.names)), "minProperties", "maxProperties", " members")
}

// beside names the field that may have been meant for a missing one.
func beside(unlisted []string) string {
	if len(unlisted) != 1 {
		return ""
	}
	return fmt.Sprintf(", and there is no field %q", brief(unlisted[0]))
}

// listedName returns the property that a field stands for, or else the field's own name.
func (s *Shape) listedName(given string) string {
	if _, exact := s.properties[given]; !exact && s.ignoreCase {
		if i := slices.IndexFunc(s.names, func(name string) bool { return strings.EqualFold(name, given) }); i >= 0 {
			return s.names[i]
		}
	}
	return given
}

var plainName = regexp.MustCompile(`^[\pL_][\pL\d_-]{0,59}$`)

func fieldStep(name string) string {
	if plainName.MatchString(name) {
		return "." + name
	}
	return fmt.Sprintf("[%q]", brief(name))
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

// resembles reports whether two names differ only in case and separators, and in at most one
// letter that is added, left out, changed or swapped with its neighbour.
func resembles(x, y string) bool {
	a, b := []rune(separators.Replace(strings.ToLower(x))), []rune(separators.Replace(strings.ToLower(y)))
	if max(len(a), len(b)) < 3 { // "id" is no mistake for "ip"
		return slices.Equal(a, b)
	}
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return max(len(a), len(b)) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}
