package findings

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var (
	keyA, keyB = engine.ActionID(engine.ID{}, 1, "a").String(), engine.ActionID(engine.ID{}, 1, "b").String()
	withKeys   = strings.NewReplacer("$A", keyA, "$B", keyB, "$UPPER", strings.ToUpper(keyA))
)

// read describes the findings of a file, or its error.
func read(file string) string {
	rows, err := Read([]byte(withKeys.Replace(file)))
	if err != nil {
		return err.Error()
	}
	var texts []string
	for _, r := range rows {
		switch o := r.Outcome; {
		case o == nil:
			texts = append(texts, r.Key+" new key")
		case o.Failure != nil:
			texts = append(texts, fmt.Sprintf("%s %s: %s%s", r.Key, o.Failure.Code, o.Failure.Message, o.Failure.Detail))
		default:
			texts = append(texts, fmt.Sprintf("%s %s", r.Key, o.Value))
		}
	}
	return strings.Join(texts, "; ")
}

func inUTF16(text string) string {
	b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+withKeys.Replace(text))))
	return string(b)
}

var sameFindings = []string{
	"key,finding,value\n$A,happened,ch_1\n$B,not happened",
	"\ufeff\"key\",finding,value\r\n$A,happened,\"\"\"ch_1\"\"\"\r\n,,\r\n\r\n$B,not happened,,,\r\n\x1a",
	"sep=;\rThe \"answers\", by key\r;;\rNote;Value;Idempotency Key;FINDING\rM\xfcller;ch_1;'$UPPER;Happened\r\"a\nb\";;$B;not_happened\r",
	inUTF16("key\tvalue\tfinding\r\n$A\tch_1\thappened\r\n$B\t\tnot happened\r\n"),
	"key, finding, value\n$A\u00a0, happened, \"ch_1\"\n$B,,\n\ufeffkey,finding,value\n$A,happened,ch_1\n$B,not happened,\nTotal: 2\n",
}

func TestFilesAsSpreadsheetsSaveThem(t *testing.T) {
	for _, file := range sameFindings {
		if got, want := read(file), withKeys.Replace(`$A "ch_1"; $B new key`); got != want {
			t.Errorf("%q gives %s, want %s", file, got, want)
		}
	}
}

func TestRows(t *testing.T) {
	const header = "A title\nkey;finding;value;code;message;detail;value.ID;value.cents\n"
	for rows, want := range map[string]string{
		"$A;happened;null":                 "$A null",
		"$A;happened;'4821":                `$A "4821"`,
		"$A;happened;Err:502":              `line 3: the value "Err:502" is neither`,
		"$A;happened;123456789012345000":   "may have lost digits",
		"$A;happened;TRUE":                 "$A true",
		"$A;happened;12345678901234567891": "$A 12345678901234567891",
		"$A;happened;;;;;O'Brien;99":       `$A {"ID":"O'Brien","cents":99}`,
		"$A;refused;;Declined;no funds;{}": "$A Declined: no funds{}",
		"$A;happened":                      "line 3: the finding happened needs a value",
		"$A;;ch_1":                         `line 3: the finding is ""`,
		"$A;yes\n\n$B;refused":             "or refused\nline 5: the finding refused needs a code",
		"$A;not happened;ch_1":             "line 3: the finding not happened has neither",
		"$A;happened;#N/A":                 `line 3: the value "#N/A" is neither`,
		"$A;happened;None":                 `line 3: the value "None" is neither`,
		"$A;happened;12,50":                `line 3: the value "12,50" is neither`,
		"$A;happened;1.250":                "line 3: the point",
		"$A;happened;1.23457E+17":          "line 3: the value 1.23457E+17 may have lost digits",
		"$A;happened;M\xfcller":            "line 3: the value is not in UTF-8",
		"$A;happened;1;;;;a":               "line 3: the row has both",
		"$A;happened;1;;;;;;2":             "line 3: the row has more cells",
		"$A;happened;\"1\n$B;happened;2":   "line 3: a quote is out of place",
		"$A;happened;1\n$A;not happened":   "line 4: line 3 has another finding",
		"ch_1;happened;1":                  `line 3: "ch_1" is no idempotency key`,
		strings.Repeat("$A;no\n", 115):     "and 95 more",
	} {
		if got := read(header + rows); !strings.Contains(got, withKeys.Replace(want)) {
			t.Errorf("%q gives %s, want %s", rows, got, want)
		}
	}
	for file, want := range map[string]string{
		"key,finding,seen\n$A,not happened,a\n$A,not happened,b": "another export", "key\tfinding\tvalue\n$A\thappened\t1.250": "the point",
		"": "no header", "key,finding,Key": "twice", "PK\x03\x04": "workbook",
	} {
		if got := read(file); !strings.Contains(got, want) {
			t.Errorf("%q gives %s, want %s", file, got, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, file := range sameFindings {
		f.Add(withKeys.Replace(file))
	}
	f.Fuzz(func(t *testing.T, text string) {
		rows, _ := Read([]byte(text))
		for _, r := range rows {
			if o := r.Outcome; o != nil && (o.Failure == nil) != json.Valid(o.Value) {
				t.Errorf("line %d has the outcome %+v", r.Line, o)
			}
		}
		form := Form([]Question{{Of: text, Doubt: engine.Doubt{Key: keyA, Step: text, Seen: "12345e67"}}})
		rows, err := Read([]byte(strings.Replace(form, keyA+",", keyA+",not happened", 1)))
		if len(rows) != 1 || rows[0].Seen != "12345e67" {
			t.Errorf("the form %q gives %+v, %v", form, rows, err)
		}
	})
}
