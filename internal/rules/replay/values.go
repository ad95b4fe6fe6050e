package replay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"

	"github.com/pawl-go/pawl/internal/codec/args"
)

// Two JSON values count as equal if one only has further JSON fields that are empty: null, false, 0, "", [], Go's zero time, or an object
// with only such JSON fields. An SDK may also describe the typed objects of the present value by a tree of its shape (Input.Defaults). A
// typed object has the JSON field typedMark there, and the default of each field that has one. The present value may then have further
// JSON fields with their defaults, and the recorded one may have JSON fields that the type lacks.
//
// A large value is recorded as an outline, in which a string with encodedDigestMark and a plainDigest stands for each large JSON field.

const (
	typedMark         = ""
	encodedDigestMark = `"\u0000#`
	zeroTime          = "0001-01-01T00:00:00Z"
	shownBytes        = 60 // of a field in a message, and in an outline
)

// difference is the first place at which two values differ.
type difference struct {
	path              string // empty for the values as a whole
	namedPath         string // the same, with wording.Field for each name
	recorded, present []byte // nil for a field that is absent
}

func (d *difference) place() place {
	if d.path == "" {
		return place{}
	}
	named := "the field " + strings.TrimPrefix(d.namedPath, ".")
	switch {
	case d.recorded == nil:
		named += " is new"
	case d.present == nil:
		named += " is missing"
	default:
		named += " differs"
	}
	return place{named, fmt.Sprintf("%s is %s, and was %s", strings.TrimPrefix(d.path, "."), shown(d.present), shown(d.recorded))}
}

// inField returns the difference for the objects that have the two values as a field.
func (d *difference) inField(name string) *difference {
	d.path, d.namedPath = "."+name+d.path, "."+wording.Field(name)+d.namedPath
	return d
}

func shown(value []byte) string {
	switch {
	case value == nil:
		return "absent"
	case bytes.HasPrefix(value, []byte(encodedDigestMark)):
		return "another large value"
	case len(value) > 2*shownBytes:
		return strings.ToValidUTF8(string(value[:2*shownBytes]), "") + "..."
	}
	return strings.ToValidUTF8(string(value), "")
}

// differenceOf returns nil if two values count as equal. Defaults may be nil.
func differenceOf(recorded, present, defaults []byte) *difference {
	whole := &difference{recorded: recorded, present: present}
	if bytes.Equal(recorded, present) {
		return nil
	}
	if digest, is := digestIn(recorded); is {
		if digest == plainDigest(present) {
			return nil
		}
		return whole
	}
	if a, b := decoded[fields](recorded), decoded[fields](present); a != nil && b != nil {
		return differenceOfFields(a, b, decoded[fields](defaults))
	}
	a, b, hints := decoded[items](recorded), decoded[items](present), decoded[items](defaults)
	if len(a) == 0 || len(a) != len(b) {
		if (Input{}).With(recorded).Digest == (Input{}).With(present).Digest {
			return nil
		}
		return whole
	}
	hints = append(hints, make(items, len(a))...)
	for i := range a {
		if d := differenceOf(a[i], b[i], hints[i]); d != nil {
			index := "[" + strconv.Itoa(i) + "]"
			d.path, d.namedPath = index+d.path, index+d.namedPath
			return d
		}
	}
	return nil
}

func differenceOfFields(recorded, present, defaults fields) *difference {
	_, typed := defaults[typedMark]
	var added, removed string // empty fields. Both together are rather another key of a map than two changes of a type
	all := maps.Clone(recorded)
	maps.Copy(all, present)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		var d *difference
		switch was, is := recorded[name], present[name]; {
		case was != nil && is != nil:
			d = differenceOf(was, is, defaults[name])
		case typed && (is == nil || hasDefault(is, defaults[name])):
		case !isEmpty(all[name]):
			d = &difference{recorded: was, present: is}
		case was == nil:
			added = "." + name
		default:
			removed = "." + name
		}
		if d != nil {
			return d.inField(name)
		}
	}
	if added != "" && removed != "" && !typed {
		return (&difference{present: present[added[1:]]}).inField(added[1:])
	}
	return nil
}

type (
	fields = map[string]json.RawMessage
	items  = []json.RawMessage
)

// decoded returns the fields or the items of a value, or nil if it has another type.
func decoded[T fields | items](value []byte) (parts T) {
	if json.Unmarshal(value, &parts) != nil {
		return nil
	}
	return parts
}

func isEmpty(value []byte) bool {
	_, empty, _ := hashPlain(value)
	return empty
}

// DigestOfValue returns the digest of an encoded value without its empty fields, for the actor with an id. It is never 0, and it is stored.
func DigestOfValue(value []byte, to string) uint64 { return DigestOfTexts(DigestOfContent(value), to) }

// DigestOfContent is the part of DigestOfValue that depends on the value.
func DigestOfContent(value []byte) uint64 {
	value, _ = args.CutMarks(value)
	if !json.Valid(value) {
		return hash(value)
	}
	digest, isEmpty, _ := hashPlain(value)
	if isEmpty {
		digest = hash("")
	}
	return digest
}

// DigestOfTexts adds some texts to a digest.
func DigestOfTexts(digest uint64, texts ...string) uint64 {
	for _, text := range texts {
		digest = mix(digest*prime + hash(text))
	}
	return max(1, digest)
}

// plainDigest returns the digest of a value without its empty fields. The digests are stored.
func plainDigest(value []byte) uint64 {
	if digest, is := digestIn(value); is {
		return digest
	}
	if !json.Valid(value) {
		return hash(value)
	}
	digest, _, _ := hashPlain(value)
	return digest
}

// hashPlain is hashJSON without empty fields. It takes the digests of an outline for the values that they stand for.
func hashPlain(b []byte) (digest uint64, empty bool, rest []byte) {
	b = skipSeparators(b)
	first := b[0]
	if first != '[' && first != '{' {
		digest, rest = hashJSON(b)
		scalar := b[:len(b)-len(rest)]
		if stored, is := digestIn(scalar); is {
			return stored, false, rest
		}
		switch string(scalar) {
		case "null", "false", "0", "0.0", `""`, `"` + zeroTime + `"`:
			empty = true
		}
		return digest, empty, rest
	}
	digest, empty = uint64(first), true
	for b = skipSeparators(b[1:]); b[0] != ']' && b[0] != '}'; b = skipSeparators(b) {
		var item, value uint64
		var skipped bool
		if item, _, b = hashPlain(b); first == '[' {
			digest, empty = mix(digest*prime+item), false
		} else if value, skipped, b = hashPlain(b); !skipped {
			digest, empty = digest+mix(item*prime+value), false
		}
	}
	return mix(digest), empty, b[1:]
}

// outline returns an object with digests in place of its large fields, or the digest of any other value.
func outline(value []byte) []byte {
	parts := decoded[fields](value)
	for name, part := range parts {
		if len(part) > shownBytes && !isEmpty(part) {
			parts[name] = asDigest(part)
		}
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	if e.SetEscapeHTML(false); parts == nil || e.Encode(parts) != nil || b.Len() > wholeValue {
		return asDigest(value)
	}
	return bytes.TrimSpace(b.Bytes())
}

func asDigest(value []byte) []byte {
	return fmt.Appendf(nil, `%s%x"`, encodedDigestMark, plainDigest(value))
}

// digestIn reverses asDigest.
func digestIn(value []byte) (digest uint64, is bool) {
	text, is := bytes.CutPrefix(value, []byte(encodedDigestMark))
	if !is {
		return 0, false
	}
	digest, err := strconv.ParseUint(strings.TrimSuffix(string(text), `"`), 16, 64)
	return digest, err == nil
}

func hasDefault(value, byDefault []byte) bool {
	return byDefault != nil && differenceOf(byDefault, value, nil) == nil
}
