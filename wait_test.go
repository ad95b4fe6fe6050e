package pawl

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

type claim struct {
	OK    bool `json:"ok"`
	Lines []struct {
		Cents int8
		Count uint `json:",string,omitempty"`
	} `json:"lines"`
	Due    *time.Time
	Stock  map[int16][1]float32 `json:"stock,omitempty"`
	Appeal *claim
	signed
}

type signed struct {
	By      string `json:"by,omitempty"`
	Private string `json:"-"`
}

func TestShapeComesFromTheType(t *testing.T) {
	expected, err := expectationOf(reflect.TypeFor[claim](), exactjson.Codec{})
	if err != nil {
		t.Fatal(err)
	}
	a := engine.Ask{Example: expected}
	example, _ := a.Expected()
	const least = `{"ok":true,"lines":[]`
	for answer, want := range map[string]string{
		string(example): "",
		`{"OK":true,"lines":[{"cents":-128,"count":"7"}],"event":"paid"}`: "",
		`{"ok":true,"lines":[{"cents":12.50}]}`:                           "lines[0].cents: want an integer",
		`{"ok":true,"lines":[{"cents":128}]}`:                             "lines[0].cents: want at most 127",
		`{"ok":true,"lines":[{}]}`:                                        "",
		`{"ok":true}`:                                                     "",
		`{}`:                                                              "want at least 1 members",
		`{"event":"paid"}`:                                                "event: there is no such field",
		`{"ok":null}`:                                                     "ok: want true or false",
		`{"okk":true,"lines":[]}`:                                         `did you mean "ok"?`,
		`{"ok":true,"lines":[{"cents":1,"count":"-1"}]}`:                  "lines[0].count: want at least 0",
		least + `,"due":"tomorrow"}`:                                      "due: want a time",
		least + `,"bye":"ann"}`:                                           `bye: there is no such field: did you mean "by"?`,
		least + `,"stock":{"40000":[1]}}`:                                 `stock["40000"]: want at most 32767`,
		least + `,"stock":{"1":[1,2]}}`:                                   `stock["1"]: want at most 1 elements`,
		least + strings.Repeat(`,"appeal":`+least, 9) + `,"by":7` + strings.Repeat("}", 10): strings.Repeat("appeal.", 9) + "by: want a string",
	} {
		if err := a.Check([]byte(answer)); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", answer, err, want)
		}
	}
}
