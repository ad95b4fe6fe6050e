package human

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf16"
)

func TestDuration(t *testing.T) {
	b, _ := os.ReadFile("testdata/durations.json")
	cases := map[string]*float64{"99999w": nil} // only a time.Duration has this limit
	if err := json.Unmarshal(b, &cases); err != nil {
		t.Fatal(err)
	}
	for text, want := range cases {
		if d, err := Duration(text); (err != nil) != (want == nil) || err == nil && d.Seconds() != *want {
			t.Errorf("%q: %v, %v", text, d, err)
		}
	}
}

func TestSize(t *testing.T) {
	for text, want := range map[string]int64{
		"4096": 4096, "7B": 7, "64MiB": 64 << 20, "500M": 500 << 20, "512m": 512 << 20, "2Gi": 2 << 30, "1GB": 1e9, "1.5 gb": 1.5e9,
		"": -1, "-1": -1, "1.5": -1, "1,000": -1, "1G1M": -1, "5 apples": -1, "99999999TiB": -1,
	} {
		if n, err := Size(text); (err != nil) != (want < 0) || err == nil && n != want {
			t.Errorf("%q: %d, %v", text, n, err)
		}
	}
}

func TestSavedText(t *testing.T) {
	const text = "{\"name\":\r\n\"Zoë 😀\"}"
	saved := [][]byte{[]byte(text), []byte("\ufeff" + text)}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		b, _ := binary.Append(nil, order, utf16.Encode([]rune("\ufeff"+text)))
		saved = append(saved, b)
		if got, err := JSON(b[2:]); !strings.Contains(fmt.Sprint(err), "UTF-16") {
			t.Errorf("UTF-16 without a byte-order mark gives %q, %v", got, err)
		}
	}
	for _, b := range saved {
		if got, err := JSON(b); string(got) != text {
			t.Errorf("%q: %q, %v", b, got, err)
		}
	}
}

func TestErrorsOfJSONHaveAPlace(t *testing.T) {
	for text, want := range map[string]string{
		"{\r\"é\": 1,\r}": "(line 3, column 1)",
		"{\r\n“a”: 1}":    "'“' looking for beginning of object key string (line 2, column 1)",
		"[1,\n2":          "unexpected end of JSON input (line 2, column 2)",
		"\n\"é\xe9\"":     "not UTF-8: line 2, column 3",
	} {
		if _, err := JSON([]byte(text)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestVisible(t *testing.T) {
	if got := Visible("\"é\"\x1b[2J\r\u009b\u202e\xff\n", "\n"); got != `"é"\x1b[2J\r\u009b\u202e\xff`+"\n" {
		t.Errorf("%q", got)
	}
}

func FuzzTyped(f *testing.F) {
	f.Add("1h2m0.5s")
	f.Add("\xff\xfe1\x00")
	f.Fuzz(func(t *testing.T, text string) {
		if want, err := time.ParseDuration(text); err == nil && len(text) < 30 {
			if got, err := Duration(text); err != nil || (got-want).Abs() > time.Microsecond {
				t.Errorf("%q is %v, %v; Go reads %v", text, got, err, want)
			}
		}
		if n, err := Size(text); err == nil && n < 0 {
			t.Errorf("%q is %d bytes", text, n)
		}
		if b, err := JSON([]byte(text)); json.Valid([]byte(text)) && err == nil && !bytes.Equal(b, []byte(text)) {
			t.Errorf("%q becomes %q", text, b)
		}
		if strings.ContainsFunc(Visible(text, ""), unicode.IsControl) {
			t.Errorf("%q keeps a control character", text)
		}
	})
}
