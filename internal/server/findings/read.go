package findings

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/sys/human"
)

// mostNamed bounds the bad rows that an error names.
const mostNamed = 20

// Read returns the rows that have a finding, one for each key. If any row is bad, it returns only an error, with a line for each such row.
func Read(file []byte) ([]Row, error) {
	text, err := human.Lines(file)
	if err != nil {
		return nil, fmt.Errorf("the file is %w", err)
	}
	t, err := open(text)
	if err != nil {
		return nil, err
	}
	var faults []error
	for {
		cells, err := t.reader.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if e, ok := errors.AsType[*csv.ParseError](err); ok {
			faults = append(faults, fmt.Errorf(`line %d: a quote is out of place: put quotes around the whole cell, and write "" for each quote in it`, t.above+e.StartLine))
			continue
		}
		line, _ := t.reader.FieldPos(0)
		if err := t.add(t.above+line, cells); err != nil {
			faults = append(faults, fmt.Errorf("line %d: %w", t.above+line, err))
		}
	}
	if more := len(faults) - mostNamed; more > 0 {
		faults = append(faults[:mostNamed], fmt.Errorf("and %d more", more))
	}
	if faults != nil {
		return nil, errors.Join(faults...)
	}
	return t.rows, nil
}

// table is a file behind its header.
type table struct {
	reader  *csv.Reader
	above   int // counts the lines before those of the reader
	columns []string
	rows    []Row
	byKey   map[string]int // the positions in rows
}

// mostAboveHeader bounds the lines of a title.
const mostAboveHeader = 100

// open finds the header, and with it the separator.
func open(text string) (*table, error) {
	if strings.HasPrefix(text, "PK\x03\x04") || strings.HasPrefix(text, "\xd0\xcf\x11\xe0") {
		return nil, errors.New("the file is a workbook or an archive: save the sheet as CSV")
	}
	text = strings.TrimRight(text, "\x1a\x00")
	for above := 0; text != "" && above < mostAboveHeader; above++ {
		for _, separator := range ",;\t|" {
			t := &table{reader: csv.NewReader(strings.NewReader(text)), above: above, byKey: map[string]int{}}
			t.reader.Comma, t.reader.FieldsPerRecord, t.reader.TrimLeadingSpace = separator, -1, separator != '\t'
			header, err := t.reader.Read()
			if t.columns = columnsOf(header); err == nil && slices.Contains(t.columns, "key") && slices.Contains(t.columns, "finding") {
				return t, t.checkColumns()
			}
		}
		_, text, _ = strings.Cut(text, "\n")
	}
	return nil, errors.New("the file has no header with the columns key and finding")
}

// fieldPrefix begins the name of a column that has one field of the value.
const fieldPrefix = "value."

// columnsOf returns the names of the columns, and "" for a column that is not read.
func columnsOf(header []string) []string {
	names := make([]string, len(header))
	for i, cell := range header {
		cell = trimmed(cell)
		before, field, _ := strings.Cut(cell, ".")
		switch name := folded(cell); name {
		case "key", "finding", "value", "code", "message", "detail", "seen", "invocation":
			names[i] = name
		case "idempotencykey":
			names[i] = "key"
		default:
			if folded(before) == "value" && field != "" {
				names[i] = fieldPrefix + field
			}
		}
	}
	return names
}

func (t *table) checkColumns() error {
	named := map[string]bool{}
	for _, name := range t.columns {
		if named[name] {
			return fmt.Errorf("the header has the column %q twice: remove or rename one", name)
		}
		named[name] = name != ""
	}
	return nil
}

func (t *table) add(line int, texts []string) error {
	if slices.Equal(columnsOf(texts), t.columns) { // of files that were joined
		return nil
	}
	c := cells{byColumn: map[string]string{}, hasDecimalComma: t.reader.Comma != ','}
	for i, text := range texts {
		switch text = trimmed(text); {
		case text == "":
		case i >= len(t.columns):
			return fmt.Errorf("the row has more cells than the header: put quotes around a cell that contains %q", t.reader.Comma)
		case t.columns[i] != "":
			c.byColumn[t.columns[i]] = text
		}
	}
	row, err := c.row()
	if row == nil || err != nil {
		return err
	}
	if i, isRepeated := t.byKey[row.Key]; !isRepeated {
		row.Line, t.byKey[row.Key] = line, len(t.rows)
		t.rows = append(t.rows, *row)
	} else if first := t.rows[i]; !reflect.DeepEqual(first.Outcome, row.Outcome) {
		return fmt.Errorf("line %d has another finding for the key %s", first.Line, row.Key)
	} else if first.Seen != row.Seen {
		return fmt.Errorf("line %d has the key %s from another export: remove the older row", first.Line, row.Key)
	}
	return nil
}

func trimmed(cell string) string { return strings.Trim(cell, " \t\n\u00a0\u200b\u202f\ufeff") }

var wordBreaks = strings.NewReplacer(" ", "", "\u00a0", "", "\n", "", "_", "", "-", "")

// folded returns the same text for "Not happened" and "not_happened".
func folded(words string) string { return wordBreaks.Replace(strings.ToLower(words)) }
