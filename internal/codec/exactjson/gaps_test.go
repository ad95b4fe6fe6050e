package exactjson

import (
	"fmt"
	"reflect"
	"testing"
	"time"
)

func TestGaps(t *testing.T) {
	type line struct{ Cents int }
	type receipt struct {
		At    time.Time
		Fee   int `json:"fee,omitempty"`
		Lines []line
		Tip   *line
	}
	for _, c := range []struct {
		of          any
		value, want string
	}{
		{"", " null\n", `[""]`},
		{receipt{}, "", `[""]`},
		{&receipt{}, "null", `[]`},
		{struct{}{}, "null", `[]`},
		{receipt{}, `{"at": "2026-01-02T03:04:05Z", "fee": 0}`, `[]`},
		{&receipt{}, `{}`, `["At" "fee"]`},
		{receipt{}, `{"At": null, "fee": 0, "Lines": [{"Cents": 1}, {}, {}, null], "Tip": {}}`, `["At" "Lines[]" "Lines[].Cents" "Tip.Cents"]`},
	} {
		if got := fmt.Sprintf("%q", Gaps([]byte(c.value), reflect.TypeOf(c.of))); got != c.want {
			t.Errorf("%s as %T has the gaps %s, want %s", c.value, c.of, got, c.want)
		}
	}
}
