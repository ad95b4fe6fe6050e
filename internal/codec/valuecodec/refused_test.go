package valuecodec

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
)

func TestADecodersErrorHasNoValues(t *testing.T) {
	type line struct{ Cents int }
	type cart struct {
		Lines  map[string][]line
		Counts map[int]int
		Quoted int `json:",string"`
	}
	for text, want := range map[string]string{
		`{"Lines":{"secret@example.org":[{"cents":true}]}}`: "unmarshal bool into Go struct field line.Lines.Cents of type int",
		`{"Lines":{"secret":7}}`:                            "unmarshal number into Go struct field cart.Lines of type []valuecodec.line",
		`{"Counts":{"a secret":1}}`:                         "unmarshal number into Go struct field cart.Counts of type int",
		`{"Quoted":"secret"}`:                               "unmarshal number into Go struct field cart.Quoted of type int",
	} {
		if got := WithoutValues(exactjson.Codec{}.Unmarshal([]byte(text), new(cart))); !strings.HasSuffix(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
