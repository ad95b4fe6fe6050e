// Package shape checks the answer to a question against the type that the asker has declared.
//
// A shape is a JSON Schema, of which docs/reference/protocol.md lists the keywords that count. The
// check differs from a validator where the decoders of programs do: an integer has no fraction
// and no exponent, a field occurs once, and a field that resembles an absent one is a typing
// mistake. The package is pure, and a [Shape] is safe for concurrent use.
package shape

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Shape is a parsed schema. A nil Shape accepts every value.
type Shape struct {
	never   bool // the schema is false
	types   []string
	choices []*value // of enum or const; nil without them
	all     []*Shape // of allOf and $ref
	anyOf   [][]*Shape

	bounds map[string]json.Number // by keyword: minimum, maxLength and so on

	format  string
	pattern *regexp.Regexp
	content *Shape // of the JSON in a string

	first []*Shape // of prefixItems
	items *Shape

	names      []string // of the properties, in their order
	properties map[string]*Shape
	required   []string
	others     *Shape // of additionalProperties
	keys       *Shape
	ignoreCase bool
}

// Parse reads a schema. It returns an error if a keyword that counts is malformed.
func Parse(schema []byte) (*Shape, error) {
	root, err := parseValue(schema)
	if err != nil {
		return nil, err
	}
	p := parser{root: root, made: map[*value]*Shape{}}
	s := p.shape(root)
	return s, p.err
}

type parser struct {
	root *value
	made map[*value]*Shape // so that references can form cycles
	err  error
}

// is reports whether the value of a keyword has one of the kinds, and else records the error.
func (p *parser) is(keyword string, v *value, kinds ...string) bool {
	ok := slices.Contains(kinds, v.kind)
	if !ok {
		p.err = fmt.Errorf("%s cannot be %v", keyword, v)
	}
	return ok
}

func (p *parser) shape(v *value) *Shape {
	if s := p.made[v]; s != nil {
		return s
	}
	s := &Shape{never: v.kind == kindBoolean && v.text == "false", bounds: map[string]json.Number{}, properties: map[string]*Shape{}}
	p.made[v] = s
	if p.is("a schema", v, kindObject, kindBoolean) {
		for i, keyword := range v.names {
			p.keyword(s, keyword, v.parts[i])
		}
	}
	return s
}

func (p *parser) shapes(keyword string, v *value) (list []*Shape) {
	if p.is(keyword, v, kindArray) {
		for _, part := range v.parts {
			list = append(list, p.shape(part))
		}
	}
	return list
}

// texts returns the strings of an array, or the one string.
func (p *parser) texts(keyword string, v *value) (list []string) {
	parts := []*value{v}
	if v.kind == kindArray {
		parts = v.parts
	}
	for _, part := range parts {
		if p.is(keyword, part, kindString) {
			list = append(list, part.text)
		}
	}
	return list
}

func (p *parser) keyword(s *Shape, keyword string, v *value) {
	switch keyword {
	case "type":
		s.types = p.texts(keyword, v)
		if i := slices.IndexFunc(s.types, func(t string) bool { return nouns[t] == "" }); i >= 0 {
			p.err = fmt.Errorf("there is no type %q", s.types[i])
		}
	case "enum":
		if p.is(keyword, v, kindArray) {
			s.choices = v.parts
		}
	case "const":
		s.choices = []*value{v}
	case "$ref":
		s.all = append(s.all, p.referred(v))
	case "allOf":
		s.all = append(s.all, p.shapes(keyword, v)...)
	case "anyOf", "oneOf":
		if list := p.shapes(keyword, v); len(list) > 0 {
			s.anyOf = append(s.anyOf, list)
		}
	case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties":
		if p.is(keyword, v, kindInteger, kindNumber) {
			s.bounds[keyword] = json.Number(v.text)
		}
	case "format", "contentEncoding":
		if _, known := formats[v.text]; known {
			s.format = v.text
		}
	case "pattern":
		s.pattern, _ = regexp.Compile(v.text) // nil for the syntax of another language
	case "contentSchema":
		s.content = p.shape(v)
	case "prefixItems":
		s.first = p.shapes(keyword, v)
	case "items":
		if v.kind == kindArray { // the older form of prefixItems
			s.first = p.shapes(keyword, v)
		} else {
			s.items = p.shape(v)
		}
	case "properties":
		if p.is(keyword, v, kindObject) {
			s.names = v.names
			for i, name := range v.names {
				s.properties[name] = p.shape(v.parts[i])
			}
		}
	case "required":
		s.required = p.texts(keyword, v)
	case "additionalProperties":
		s.others = p.shape(v)
	case "propertyNames":
		s.keys = p.shape(v)
	case "ignoreCase":
		s.ignoreCase = p.is(keyword, v, kindBoolean) && v.text == "true"
	}
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// referred returns the shape at a JSON pointer into the schema itself.
func (p *parser) referred(ref *value) *Shape {
	at, steps := p.root, strings.Split(ref.text, "/")
	for _, step := range steps[1:] {
		if plain, err := url.PathUnescape(step); err == nil {
			step = plain
		}
		i := slices.Index(at.names, pointerEscapes.Replace(step))
		if n, err := strconv.Atoi(step); err == nil && at.kind == kindArray {
			i = n
		}
		if i < 0 || i >= len(at.parts) {
			at = nil
			break
		}
		at = at.parts[i]
	}
	if at == nil || steps[0] != "#" {
		p.err = fmt.Errorf("the $ref %v is not in the schema", ref)
		return nil
	}
	return p.shape(at)
}
