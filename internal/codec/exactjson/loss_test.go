package exactjson

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// coins encodes itself only through a pointer.
type coins struct{ n int }

func (c *coins) MarshalJSON() ([]byte, error) { return json.Marshal(c.n) }
func (c *coins) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &c.n) }

// grade cannot be decoded.
type grade int

func (g grade) MarshalText() ([]byte, error) { return []byte("#" + strconv.Itoa(int(g))), nil }

// masked hides its text.
type masked struct{ text string }

func (masked) MarshalText() ([]byte, error)    { return []byte("***"), nil }
func (m *masked) UnmarshalText(b []byte) error { m.text = string(b); return nil }

// indexed has a cache, which is no loss.
type indexed struct {
	Words []string
	cache map[string]bool
}

func (x indexed) MarshalJSON() ([]byte, error)  { return json.Marshal(x.Words) }
func (x *indexed) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &x.Words) }

// forDisplay has an encoder that its decoder does not read, and that no durable field has ever called.
type forDisplay struct{ N int }

func (*forDisplay) MarshalJSON() ([]byte, error) { return []byte(`"shown"`), nil }

type (
	private struct{ id string }
	Left    struct{ ID int }
	Right   struct{ ID int }
	noted   struct {
		time.Time
		Note string
	}
	chain struct{ Next *chain }
)

func TestValuesThatComeBack(t *testing.T) {
	for want, v := range map[string]any{
		`{"Wei":7}`:                       struct{ Wei big.Int }{*big.NewInt(7)},
		`7`:                               coins{7},
		`[[7]]`:                           [][1]coins{{{7}}},
		`{"a":7}`:                         map[string]*coins{"a": {7}},
		`["a"]`:                           indexed{[]string{"a"}, map[string]bool{"a": true}},
		`{"N":7}`:                         forDisplay{7},
		`{}`:                              private{},
		`{"g":"#1"}`:                      map[string]any{"g": grade(1)},
		`{"::1":1}`:                       map[netip.Addr]int{netip.IPv6Loopback(): 1},
		`{"G":null}`:                      struct{ G *grade }{},
		`{"1970-01-01T00:00:00+01:30":1}`: map[time.Time]int{time.Date(1970, 1, 1, 0, 0, 0, 0, time.FixedZone("", 5400)): 1},
	} {
		if b, err := (Codec{}).Marshal(v); string(b) != want {
			t.Errorf("%#v: %s, %v, want %s", v, b, err, want)
		}
	}
	if b, err := Marshal([]grade{1}, AnyCaller); string(b) != `["#1"]` {
		t.Errorf("a result for callers outside Go: %s, %v", b, err)
	}
}

func TestValuesThatAreRefused(t *testing.T) {
	var deep *chain
	for range maxDepth + 1 {
		deep = &chain{deep}
	}
	for want, v := range map[string]any{
		"id: the unexported field would be dropped": private{"ch_1"},
		`["cause"].s: the unexported field`:         map[string]any{"cause": errors.New("no")},
		`["a"]: only a pointer to a big.Int`:        map[string]big.Int{"a": *big.NewInt(7)},
		"[0]: only a pointer to a exactjson.coins":  []any{coins{7}},
		"has no method to decode itself":            grade(1),
		"text: the field would come back changed":   masked{"sk-1"},
		"Note: this string would come back changed": noted{time.Unix(0, 0), "lost"},
		`another one has the name "ID"`: struct {
			Left
			Right
		}{Left{1}, Right{2}},
		"a pointer to nil":                  struct{ P *[]int }{new([]int)},
		"the interface error cannot be":     struct{ Err error }{&strconv.NumError{}},
		"time.Time would come back changed": time.Date(1890, 1, 1, 0, 0, 0, 0, time.FixedZone("LMT", 3921)),
		"of the 2 keys":                     map[masked]int{{"a"}: 1, {"b"}: 2},
		"nested more than":                  deep,
	} {
		if b, err := (Codec{}).Marshal(v); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%T: %.40s, %v, want %q", v, b, err, want)
		}
	}
}

// generator makes types and values. Tame ones have only parts that must be accepted.
type generator struct {
	*rand.Rand
	tame bool
}

func pick[T any](g generator, from ...T) T { return from[g.IntN(len(from))] }

var (
	tameLeaves = []any{false, int8(0), int64(0), uint64(0), float32(0), 0.0, "", []byte{}, time.Time{}, new(big.Int), new(coins), netip.Addr{}}
	wildLeaves = []any{big.Int{}, coins{}, grade(0), masked{}, private{}, noted{}, forDisplay{}, struct{ *Left }{}}
)

func (g generator) typ(depth int) reflect.Type {
	switch kind := g.IntN(8); {
	case depth == 0 || kind == 0:
		if !g.tame && g.IntN(2) == 0 {
			return reflect.TypeOf(pick(g, wildLeaves...))
		}
		return reflect.TypeOf(pick(g, tameLeaves...))
	case kind == 1 && !g.tame:
		return reflect.PointerTo(g.typ(depth - 1))
	case kind == 2:
		return reflect.SliceOf(g.typ(depth - 1))
	case kind == 3:
		return reflect.ArrayOf(g.IntN(3), g.typ(depth-1))
	case kind == 4:
		return reflect.MapOf(reflect.TypeOf(pick[any](g, "", int8(0), netip.Addr{})), g.typ(depth-1))
	}
	fields := make([]reflect.StructField, 1+g.IntN(3))
	for i := range fields {
		name := ""
		if !g.tame {
			name = pick(g, "", "", "same", "F0")
		}
		tag := fmt.Sprintf(`json:"%s%s"`, name, pick(g, "", ",omitempty", ",omitzero", ",string"))
		fields[i] = reflect.StructField{Name: fmt.Sprint("F", i), Type: g.typ(depth - 1), Tag: reflect.StructTag(tag)}
	}
	return reflect.StructOf(fields)
}

func (g generator) value(t reflect.Type) reflect.Value {
	v, n := reflect.New(t).Elem(), g.IntN(3)
	at := time.Unix(g.Int64N(1<<33), g.Int64N(1e9)).In(time.FixedZone("", 900*g.IntN(9)))
	for _, special := range []any{
		at,
		noted{at, pick(g, "", "note")},
		*new(big.Int).Lsh(big.NewInt(int64(n)), 80),
		coins{n},
		masked{pick(g, "***", "sk")},
		private{pick(g, "", "id")},
		netip.AddrFrom4([4]byte{127, 0, 0, byte(n)}),
	} {
		if reflect.TypeOf(special) == t {
			return reflect.ValueOf(special)
		}
	}
	switch kind := t.Kind(); {
	case g.IntN(5) == 0 && g.tame == (kind != reflect.Struct && kind != reflect.Array): // stays zero
	case kind == reflect.Bool:
		v.SetBool(n > 0)
	case kind == reflect.String:
		v.SetString(pick(g, "", "null", `<é"\`, "9007199254740993", "\x00"))
	case v.CanInt():
		v.SetInt(pick[int64](g, 0, -1, math.MaxInt64, math.MinInt64))
	case v.CanUint():
		v.SetUint(pick[uint64](g, 0, 7, math.MaxUint64))
	case v.CanFloat():
		v.SetFloat(pick(g, 0, 0.1, 1e21, -math.MaxFloat32))
	case kind == reflect.Pointer && n > 0:
		v.Set(addressable(g.value(t.Elem())).Addr())
	case kind == reflect.Slice || kind == reflect.Array:
		if kind == reflect.Slice {
			v.Set(reflect.MakeSlice(t, n, n))
		}
		for i := range v.Len() {
			v.Index(i).Set(g.value(t.Elem()))
		}
	case kind == reflect.Map && n > 0:
		v.Set(reflect.MakeMap(t))
		for range n {
			v.SetMapIndex(g.value(t.Key()), g.value(t.Elem()))
		}
	case kind == reflect.Struct:
		for f, x := range v.Fields() {
			x.Set(g.value(f.Type))
		}
	}
	return v
}

// Each value comes back equal or is refused, a tame one is never refused, and the JSON of one
// that is accepted fits the shape of its type.
func TestGeneratedValuesComeBackEqual(t *testing.T) {
	t.Parallel()
	equal := cmp.Options{
		cmpopts.EquateEmpty(), cmp.Exporter(func(reflect.Type) bool { return true }), cmpopts.EquateComparable(netip.Addr{}),
		cmp.Comparer(func(a, b big.Int) bool { return a.Cmp(&b) == 0 }),
		cmp.Comparer(func(a, b noted) bool { return a.Equal(b.Time) && a.Note == b.Note }),
	}
	refused := 0
	for seed := range uint64(4000) {
		g := generator{rand.New(rand.NewPCG(seed, 0)), seed%4 == 0}
		typ := g.typ(3)
		v, back := g.value(typ).Interface(), reflect.New(typ)
		b, err := Codec{}.Marshal(v)
		if err != nil && !g.tame {
			refused++
			continue
		}
		if err == nil {
			err = Codec{}.Unmarshal(b, back.Interface())
		}
		if err == nil && g.tame {
			shape, _ := Schema(typ)
			expected, _ := engine.Expect(nil, shape)
			err = (&engine.Ask{Example: expected}).Check(b)
		}
		if diff := cmp.Diff(v, back.Elem().Interface(), equal); err != nil || diff != "" {
			t.Fatalf("seed %d, %v as %s: %v\n%s", seed, typ, b, err, diff)
		}
	}
	if refused < 300 || refused > 2000 {
		t.Errorf("%d values are refused: the generator is one-sided", refused)
	}
}
