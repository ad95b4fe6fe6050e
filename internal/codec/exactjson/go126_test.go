package exactjson

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"
)

type (
	flat struct {
		Rent int `json:"rent_€"`
	}
	street  struct{ Number int }
	Address struct {
		City string
		Fee  int `json:"€"`
	}
	// checkedFlat has the usual decoder that checks a value, and leaves the fields to encoding/json.
	checkedFlat flat
)

func (f *checkedFlat) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, (*flat)(f)) }

// storedByGo126 has values with the text that encoding/json of Go 1.26 writes for them.
var storedByGo126 = map[string]struct {
	value  any
	stored string
}{
	"a symbol": {flat{900}, `{"Rent":900}`},
	"containers": {struct {
		List  []flat
		Pair  [1]*flat
		ByKey map[int]flat
	}{[]flat{{1}}, [1]*flat{{2}}, map[int]flat{7: {3}}}, `{"List":[{"Rent":1}],"Pair":[{"Rent":2}],"ByKey":{"7":{"Rent":3}}}`},
	"a key with the field's name": {map[string]flat{"Rent": {1}, "rent_€": {2}}, `{"Rent":{"Rent":1},"rent_€":{"Rent":2}}`},
	"a quote, before which the name ends": {struct {
		Owner string `json:"landlord's,omitempty"` //nolint:staticcheck // the subject of the test
	}{"Ann"}, `{"Owner":"Ann"}`},
	"a neighbor in another case": {struct {
		Rent  int `json:"rent_€"`
		Other int `json:"rent"`
	}{900, 1}, `{"Rent":900,"rent":1}`},
	"a promoted field": {struct{ Address }{Address{"Oslo", 5}}, `{"City":"Oslo","Fee":5}`},
	"an embedded struct with a name": {struct {
		*Address `json:"§"`
		Floor    int
	}{&Address{"Oslo", 5}, 2}, `{"City":"Oslo","Fee":5,"Floor":2}`},
	"the option embed": {struct {
		Home   Address        `json:",embed"`
		Street *street        `json:",embed"`
		Others map[string]int `json:",embed"`
	}{Address{"Oslo", 5}, &street{3}, map[string]int{"age": 7}}, `{"Home":{"City":"Oslo","Fee":5},"Street":{"Number":3},"Others":{"age":7}}`},
	"an option with a stray character": {struct {
		Cents int `json:"cents,string;"` //nolint:staticcheck // the subject of the test
	}{5}, `{"cents":5}`},
	"an own decoder":                   {[]checkedFlat{{900}}, `[{"Rent":900}]`},
	"a key that UnmarshalJSON reads":   {map[jsonDay]int{{midsummer}: 900}, `{"2026-06-24":900}`},
	"a key with the added AppendText":  {map[mendedDay]int{{day{midsummer}}: 900}, `{"2026-06-24":900}`},
	"a text with the added AppendText": {[]mendedCode{{code{prefix{7}}}}, `["code 7"]`},
	"the added MarshalJSON":            {[]mendedLevel{3}, `[3]`},
	"a key with the added decoder":     {map[keyLevel]int{3: 900}, `{"3":900}`},
}

func TestValuesOfGo126ReadBackEqual(t *testing.T) {
	for name, c := range storedByGo126 {
		t.Run(name, func(t *testing.T) {
			typ := reflect.TypeOf(c.value)
			present, err := Codec{}.Marshal(c.value)
			if mistakes := Mistakes(typ); err != nil || mistakes != nil {
				t.Fatalf("the value is refused: %v, %v", err, mistakes)
			}
			written := AsGo126(present, c.value)
			if written == nil {
				written = present
			}
			var got, want any
			if err := errors.Join(json.Unmarshal(written, &got), json.Unmarshal([]byte(c.stored), &want)); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("its form in Go 1.26 is %s, %v; want %s", written, err, c.stored)
			}
			for _, text := range [][]byte{[]byte(c.stored), present} {
				back := reflect.New(typ)
				if err := (Codec{}).Unmarshal(text, back.Interface()); err != nil || !reflect.DeepEqual(back.Elem().Interface(), c.value) {
					t.Errorf("%s reads as %+v, %v", text, back.Elem(), err)
				}
				var m Mismatch
				text = WithPresentNames(text, typ)
				m.Add(text, typ)
				if unknown := Unknowns(text, typ); unknown != nil || m.Lost != nil || m.Partial {
					t.Errorf("the type does not fit %s: %+v, %+v", text, unknown, m)
				}
			}
		})
	}
}

func TestTheFormInGo126OfAnInterface(t *testing.T) {
	for want, v := range map[string]any{
		`{"a":[null,{"Rent":900}]}`: map[string]any{"a": []any{nil, &flat{900}}},
		"":                          map[string]any{"rent_€": []any{900, nil}},
	} {
		if present, err := Marshal(v, PlainJSON); err != nil || string(AsGo126(present, v)) != want {
			t.Errorf("%s, %v was %s, want %s", present, err, AsGo126(present, v), want)
		}
	}
}

func TestAValueWithBothNames(t *testing.T) {
	for stored, want := range map[string]int{`{"rent_€":0,"Rent":900}`: 900, `{"Rent":900,"rent_€":50}`: 50, `{"rent":900}`: 900} {
		var got flat
		if err := (Codec{}).Unmarshal([]byte(stored), &got); err != nil || got.Rent != want {
			t.Errorf("%s reads as %d, %v; want %d", stored, got.Rent, err, want)
		}
	}
}

var midsummer = time.Date(2026, 6, 24, 0, 0, 0, 0, time.UTC)

// day gets AppendText from time.Time.
type day struct{ time.Time }

func (d day) MarshalText() ([]byte, error) { return []byte(d.Format(time.DateOnly)), nil }
func (d *day) UnmarshalText(b []byte) (err error) {
	d.Time, err = time.Parse(time.DateOnly, string(b))
	return err
}

type mendedDay struct{ day }

func (d mendedDay) AppendText(b []byte) ([]byte, error) { return d.AppendFormat(b, time.DateOnly), nil }

// jsonDay also gets UnmarshalText from time.Time, which Go 1.26 has never called.
type jsonDay struct{ time.Time }

func (d jsonDay) MarshalText() ([]byte, error) { return []byte(d.Format(time.DateOnly)), nil }
func (d *jsonDay) UnmarshalJSON(b []byte) (err error) {
	d.Time, err = time.Parse(`"`+time.DateOnly+`"`, string(b))
	return err
}

type (
	prefix     struct{ N int }
	code       struct{ prefix }
	mendedCode struct{ code }
)

func (p prefix) AppendText(b []byte) ([]byte, error) { return fmt.Appendf(b, "#%d", p.N), nil }
func (c code) MarshalText() ([]byte, error)          { return fmt.Appendf(nil, "code %d", c.N), nil }

func (c mendedCode) AppendText(b []byte) ([]byte, error) { return fmt.Appendf(b, "code %d", c.N), nil }

func (c *code) UnmarshalText(b []byte) error {
	_, err := fmt.Sscanf(string(b), "code %d", &c.N)
	return err
}

type (
	level       int
	mendedLevel int
	keyLevel    int
	shout       string
	whisper     string
	byPointer   int
)

func (l level) AppendText(b []byte) ([]byte, error)       { return fmt.Appendf(b, "L%d", l), nil }
func (l mendedLevel) AppendText(b []byte) ([]byte, error) { return fmt.Appendf(b, "L%d", l), nil }
func (l mendedLevel) MarshalJSON() ([]byte, error)        { return json.Marshal(int(l)) }
func (l keyLevel) AppendText(b []byte) ([]byte, error)    { return fmt.Appendf(b, "L%d", l), nil }
func (s shout) AppendText(b []byte) ([]byte, error) {
	return append(b, strings.ToUpper(string(s))...), nil
}
func (w whisper) AppendText(b []byte) ([]byte, error)    { return append(b, w...), nil }
func (p *byPointer) AppendText(b []byte) ([]byte, error) { return fmt.Appendf(b, "P%d", *p), nil }
func (l *keyLevel) UnmarshalText(b []byte) error {
	n, err := strconv.Atoi(strings.TrimPrefix(string(b), "L"))
	*l = keyLevel(n)
	return err
}

func TestTheCheckNamesWhatGo127Needs(t *testing.T) {
	type twins struct {
		Rent, Fee int `json:"€"` //nolint:govet // the subject of the test
	}
	type formatted struct {
		At time.Time `json:"at,format:unix"`
	}
	for typ, want := range map[reflect.Type]string{
		reflect.TypeFor[map[day]int]():           "add the method AppendText",
		reflect.TypeFor[[]code]():                "add the method AppendText",
		reflect.TypeFor[struct{ Of level }]():    "add the method MarshalJSON",
		reflect.TypeFor[map[string]appending]():  "add the method MarshalJSON",
		reflect.TypeFor[shout]():                 "add the method MarshalJSON",
		reflect.TypeFor[[]byPointer]():           "add the method MarshalJSON",
		reflect.TypeFor[map[level]int]():         "add the method UnmarshalText",
		reflect.TypeFor[twins]():                 "give it the tag `json:\"Rent\"`",
		reflect.TypeFor[formatted]():             "remove the option format",
		reflect.TypeFor[day]():                   "", // the MarshalJSON of time.Time wins
		reflect.TypeFor[whisper]():               "",
		reflect.TypeFor[map[shout]int]():         "",
		reflect.TypeFor[struct{ P byPointer }](): "",
		reflect.TypeFor[map[time.Time]int]():     "",
	} {
		mistakes := Mistakes(typ)
		if (want == "") != (mistakes == nil) || !strings.Contains(fmt.Sprint(mistakes), want) {
			t.Errorf("%v has the mistakes %v, want %q", typ, mistakes, want)
		}
	}
}

func TestStoredValuesOfRefusedTypesRead(t *testing.T) {
	var v struct {
		Days   map[day]int
		Code   code
		Levels map[level]level
	}
	err := Codec{}.Unmarshal([]byte(`{"Days":{"2026-06-24":900},"Code":"code 7","Levels":{"3":4}}`), &v)
	if err != nil || v.Days[day{midsummer}] != 900 || v.Code.N != 7 || v.Levels[3] != 4 {
		t.Errorf("%+v, %v", v, err)
	}
}
