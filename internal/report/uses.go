package report

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// UseKind is the kind of a recorded name.
type UseKind string

// The kinds of names.
const (
	UseField   UseKind = "cell"
	UseMap     UseKind = "map"
	UseMethod  UseKind = "method"
	UseAnswer  UseKind = "answer"  // a method that continues after a question
	UseAnswers UseKind = "answers" // a method that continues with all answers of a wait for many
	UseType    UseKind = "type"
	// UseState has the actors whose state has another version than the code. Its name is that version, and its values are those of [StateValue].
	UseState UseKind = "state"
)

// Use is a name in the recorded data of an actor type, with some of its values.
type Use struct {
	Kind    UseKind
	Name    string
	Count   int
	Where   string // the first one, in words
	Samples []Value
	Omitted int // values that are unlike all samples, and for which there was no room

	values, traits map[string]bool // of the samples
}

// Value is the value of a durable field or an entry, or the argument of a method.
type Value struct {
	Where string
	Value []byte
}

// Bounds of the samples: the number is that of one name, and the bytes are those of a type.
const (
	firstSamples, firstBytes = 1000, 2 << 20
	mostSamples, mostBytes   = 2000, 8 << 20
)

// Uses collects the names of a type. The samples of a name are its first different values, and
// then each JSON value with a field, or a kind of value in some place, that no sample has. So
// one old value among a million new ones is a sample. The zero value is empty.
type Uses struct {
	byName map[[2]string]*Use
	bytes  int
}

// Add notes one use of a name. It keeps the value, which may be empty.
func (us *Uses) Add(kind UseKind, name, where string, value []byte) {
	if us.byName == nil {
		us.byName = map[[2]string]*Use{}
	}
	key := [2]string{string(kind), name}
	u := us.byName[key]
	if u == nil {
		u = &Use{Kind: kind, Name: name, Where: where, values: map[string]bool{}, traits: map[string]bool{}}
		us.byName[key] = u
	}
	if u.Count++; len(value) == 0 || u.values[string(value)] {
		return
	}
	traits := u.newTraits(nil, "", decodeSample(kind, value))
	size := us.bytes + len(where) + len(value)
	switch n := len(u.Samples); {
	case len(traits) == 0 && (n >= firstSamples || size > firstBytes):
	case n >= mostSamples || size > mostBytes:
		u.Omitted++
	default:
		us.bytes, u.values[string(value)] = size, true
		u.Samples = append(u.Samples, Value{where, value})
		for _, t := range traits {
			u.traits[t] = true
		}
	}
}

func decodeSample(kind UseKind, value []byte) (v any) {
	if kind != UseState {
		_ = json.Unmarshal(value, &v) // values of other codecs are all alike
		return v
	}
	state := map[string]any{}
	for _, f := range FieldsIn(value) {
		state[f.Field] = decodeSample(UseField, f.Value)
	}
	return state
}

// StateValue returns the flat durable fields of an actor as one value.
func StateValue(fields []engine.Field) []byte {
	state := make(map[string][]byte, len(fields))
	for _, f := range fields {
		state[f.Field] = f.Value
	}
	value, _ := json.Marshal(state) // such a map always encodes
	return value
}

// FieldsIn is the reverse of StateValue.
func FieldsIn(value []byte) (fields []engine.Field) {
	var state map[string][]byte
	_ = json.Unmarshal(value, &state)
	for _, name := range slices.Sorted(maps.Keys(state)) {
		fields = append(fields, engine.Field{Key: engine.Key{Field: name}, Value: state[name]})
	}
	return fields
}

// longestPath bounds the memory for a value that is deeply nested.
const longestPath = 256

// newTraits appends the paths in v, each with the kind of its value, that no sample has.
func (u *Use) newTraits(traits []string, path string, v any) []string {
	path = path[max(0, len(path)-longestPath):]
	kind := "null"
	switch v := v.(type) {
	case map[string]any:
		kind = "object of " + strconv.Itoa(len(v))
		for name, field := range v {
			traits = u.newTraits(traits, path+"."+name, field)
		}
	case []any:
		kind = "array"
		for _, element := range v {
			traits = u.newTraits(traits, path+"[]", element)
		}
	case float64:
		if kind = "fraction"; v == math.Trunc(v) { // sign and width decide which integers can hold it
			_, bits := math.Frexp(v)
			kind = strconv.Itoa(bits * cmp.Compare(v, 0))
		}
	case string:
		kind = "string"
	case bool:
		kind = "bool"
	}
	if trait := path + " " + kind; !u.traits[trait] {
		return append(traits, trait)
	}
	return traits
}

// All returns the uses by kind and name.
func (us *Uses) All() []*Use {
	return slices.SortedFunc(maps.Values(us.byName), func(a, b *Use) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
}
