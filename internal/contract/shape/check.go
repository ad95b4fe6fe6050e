package shape

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Error says where a value does not have a shape, and why. The value is apart, since logs must not show it.
type Error struct {
	Reason string // begins with the path of the field
	Value  string // describes the value there; empty if the reason does not depend on it
}

func (e *Error) Error() string {
	if e.Value == "" {
		return e.Reason
	}
	return e.Reason + ", not " + e.Value
}

// Check returns an error that names the field, if a JSON text does not have the shape. For valid JSON that is an [*Error].
func (s *Shape) Check(text []byte) error {
	v, err := parseValue(text)
	if err != nil {
		return fmt.Errorf("it is not JSON: %w", err)
	}
	c := checker{root: v, known: map[pair]*misfit{}}
	m := c.check(s, v)
	if m == nil {
		return nil
	}
	var path strings.Builder
	for ; m.inner != nil; m = m.inner {
		path.WriteString(m.text)
	}
	if path.Len() == 0 {
		return &Error{m.text, m.got}
	}
	return &Error{strings.TrimPrefix(path.String(), ".") + ": " + m.text, m.got}
}

// misfit is a reason, or a step of the path to one.
type misfit struct {
	text  string
	got   string // see Error.Value
	inner *misfit
	depth int      // of the path
	want  []string // if the reason is the value's type or that it is none of the choices
}

func because(format string, args ...any) *misfit { return &misfit{text: fmt.Sprintf(format, args...)} }

func wanted(want []string, v *value) *misfit {
	if i := slices.Index(want, "null"); i >= 0 { // it is the least likely
		want = append(slices.Delete(want, i, i+1), "null")
	}
	return &misfit{text: "want " + strings.Join(want, " or "), got: v.String(), want: want}
}

func (m *misfit) not(got string) *misfit { m.got = got; return m }

func (m *misfit) at(step string) *misfit { return &misfit{text: step, inner: m, depth: m.depth + 1} }

type pair struct {
	s *Shape
	v *value
}

type checker struct {
	root  *value
	known map[pair]*misfit // results of combined shapes, which bounds the work and ends cycles
}

func (c *checker) check(s *Shape, v *value) *misfit {
	switch {
	case s == nil:
		return nil
	case s.never:
		return because("it is not expected")
	}
	if m := s.checkKind(v); m != nil {
		return m
	}
	var m *misfit
	switch v.kind {
	case kindInteger, kindNumber:
		m = cmp.Or(s.checkRange(v.text, "minimum", "maximum", ""), s.checkOpenRange(v))
	case kindString:
		m = c.checkString(s, v)
	case kindArray:
		m = c.checkArray(s, v)
	case kindObject:
		m = c.checkObject(s, v)
	}
	if m != nil || len(s.all)+len(s.anyOf) == 0 {
		return m
	}
	m, known := c.known[pair{s, v}]
	if !known {
		c.known[pair{s, v}] = nil
		m = c.checkCombined(s, v)
		c.known[pair{s, v}] = m
	}
	return m
}

func (s *Shape) checkKind(v *value) *misfit {
	var want []string
	switch {
	case len(s.choices) > 0 && !slices.ContainsFunc(s.choices, v.equal):
		for _, choice := range s.choices {
			want = append(want, choice.String())
		}
	case len(s.types) == 0 || v.kind != kindNumber && slices.Contains(s.types, v.kind):
		return nil
	case v.isNumber() && slices.Contains(s.types, kindNumber):
		if math.IsInf(double(v.text), 0) {
			return because("want a smaller number").not(v.String())
		}
		return nil
	default:
		for _, t := range s.types {
			want = append(want, nouns[t])
		}
	}
	return wanted(want, v)
}

// checkCombined returns, of several alternatives, the misfit of the one that fits deepest.
func (c *checker) checkCombined(s *Shape, v *value) *misfit {
	for _, part := range s.all {
		if m := c.check(part, v); m != nil {
			return m
		}
	}
	for _, alternatives := range s.anyOf {
		var best *misfit
		for _, a := range alternatives {
			m := c.check(a, v)
			if best = closer(best, m, v); m == nil {
				break
			}
		}
		if best != nil {
			return best
		}
	}
	return nil
}

// closer returns the misfit that tells more about v, or nil if m is nil.
func closer(best, m *misfit, v *value) *misfit {
	switch {
	case best == nil || m == nil:
		return m
	case best.want != nil && m.want != nil:
		return wanted(slices.Compact(slices.Sorted(slices.Values(slices.Concat(best.want, m.want)))), v)
	case best.want != nil || m.depth > best.depth:
		return m
	}
	return best
}

// checkRange compares a number, or a count of units, with the bounds of two keywords.
func (s *Shape) checkRange(n, least, most, units string) *misfit {
	if b, ok := s.bounds[least]; ok && compareNumbers(n, string(b)) < 0 {
		return because("want at least %s%s", b, units).not(brief(n))
	}
	if b, ok := s.bounds[most]; ok && compareNumbers(n, string(b)) > 0 {
		return because("want at most %s%s", b, units).not(brief(n))
	}
	return nil
}

func (s *Shape) checkOpenRange(v *value) *misfit {
	if b, ok := s.bounds["exclusiveMinimum"]; ok && compareNumbers(v.text, string(b)) <= 0 {
		return because("want more than %s", b).not(v.String())
	}
	if b, ok := s.bounds["exclusiveMaximum"]; ok && compareNumbers(v.text, string(b)) >= 0 {
		return because("want less than %s", b).not(v.String())
	}
	return nil
}

var formats = map[string]struct {
	noun string
	fits func(string) bool
}{
	"date-time": {"a time such as 2026-03-01T09:30:00Z", func(s string) bool { return new(time.Time).UnmarshalText([]byte(s)) == nil }},
	"date":      {"a date such as 2026-03-01", func(s string) bool { _, err := time.Parse(time.DateOnly, s); return err == nil }},
	"uuid":      {"a UUID", regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`).MatchString},
	"base64":    {"base64", func(s string) bool { _, err := base64.StdEncoding.DecodeString(s); return err == nil }},
}

func (c *checker) checkString(s *Shape, v *value) *misfit {
	if f, ok := formats[s.format]; ok && !f.fits(v.text) {
		return because("want %s", f.noun).not(v.String())
	}
	if s.pattern != nil && !s.pattern.MatchString(v.text) {
		return because("want a string that matches %s", s.pattern).not(v.String())
	}
	if s.content != nil {
		inner, err := parseValue([]byte(v.text))
		if err != nil || strings.TrimSpace(v.text) != v.text {
			return cmp.Or(s.content.checkKind(v), because("want JSON inside the string").not(v.String()))
		}
		if m := c.check(s.content, inner); m != nil {
			return m
		}
	}
	return s.checkRange(strconv.Itoa(utf8.RuneCountInString(v.text)), "minLength", "maxLength", " characters")
}

func (c *checker) checkArray(s *Shape, v *value) *misfit {
	for i, part := range v.parts {
		of := s.items
		if i < len(s.first) {
			of = s.first[i]
		}
		if m := c.check(of, part); m != nil {
			return m.at(fmt.Sprintf("[%d]", i))
		}
	}
	return s.checkRange(strconv.Itoa(len(v.parts)), "minItems", "maxItems", " elements")
}
