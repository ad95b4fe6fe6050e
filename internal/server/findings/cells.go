package findings

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// cells has those cells of a row that are not empty.
type cells struct {
	byColumn        map[string]string
	hasDecimalComma bool
}

// row returns nil for a row that is not filled in.
func (c cells) row() (*Row, error) {
	for _, column := range slices.Sorted(maps.Keys(c.byColumn)) {
		if !utf8.ValidString(c.byColumn[column]) {
			return nil, fmt.Errorf("the %s is not in UTF-8: save the sheet as CSV UTF-8", column)
		}
	}
	value, err := c.value()
	if isBlank := c.byColumn["finding"]+c.byColumn["code"] == "" && value == nil; isBlank || err != nil {
		return nil, err
	}
	row := &Row{Key: c.id("key"), Seen: c.id("seen"), Invocation: c.id("invocation")}
	if _, err := engine.ParseID(row.Key); err != nil {
		return nil, fmt.Errorf("%.60q is no idempotency key of Pawl, which has 26 letters and digits", c.byColumn["key"])
	}
	row.Outcome, err = c.outcome(value)
	return row, err
}

// id removes the apostrophe of human.CSVText, and the formula with which exports protect a text.
func (c cells) id(column string) string {
	return strings.ToLower(strings.Trim(c.byColumn[column], `'="`))
}

func (c cells) outcome(value []byte) (*engine.Outcome, error) {
	code := c.byColumn["code"]
	switch folded(c.byColumn["finding"]) {
	case "happened":
		if value == nil || code != "" {
			return nil, errors.New("the finding happened needs a value and no code. The value of an action without a result is null")
		}
		return &engine.Outcome{Value: value}, nil
	case "nothappened":
		if value != nil || code != "" {
			return nil, errors.New("the finding not happened has neither a value nor a code")
		}
		return nil, nil
	case "refused":
		if value != nil || code == "" {
			return nil, errors.New("the finding refused needs a code and no value")
		}
		detail, err := c.json("detail")
		return &engine.Outcome{Failure: &engine.Failure{Code: code, Message: cmp.Or(c.byColumn["message"], code), Detail: detail}}, err
	}
	return nil, fmt.Errorf("the finding is %.60q: write happened, not happened or refused", c.byColumn["finding"])
}

// value returns the JSON of the column value, or of the columns for its fields; nil for none.
func (c cells) value() (_ []byte, err error) {
	fields := map[string]json.RawMessage{}
	for _, column := range slices.Sorted(maps.Keys(c.byColumn)) {
		if name, isField := strings.CutPrefix(column, fieldPrefix); isField {
			if fields[name], err = c.json(column); err != nil {
				return nil, err
			}
		}
	}
	switch {
	case len(fields) == 0:
		return c.json("value")
	case c.byColumn["value"] != "":
		return nil, errors.New("the row has both a value and fields of a value")
	}
	return json.Marshal(fields)
}

var (
	// bareText matches a word or an id, which needs no quotes.
	bareText = regexp.MustCompile(`^(\pL[\pL\pM\d_.:/@'-]*|[[:alnum:]_-]{16,})$`)
	// noValue matches what programs and people write for a value that they lack, and false in other languages.
	noValue = regexp.MustCompile(`(?i)^(null|none|nil|nan|n[/.]?a\.?|unknown|undefined|err:\d+|falsch|faux|falso|onwaar)$`)
	// rounded matches a long number as a spreadsheet saves it.
	rounded = regexp.MustCompile(`^-?([\d.,]+[eE]\+?\d+|\d{15}00+)$`)
	grouped = regexp.MustCompile(`^-?[1-9]\d{0,2}\.\d{3}$`)
)

// json returns a cell as JSON, or nil if the cell is empty.
func (c cells) json(column string) ([]byte, error) {
	text := c.byColumn[column]
	switch lower := strings.ToLower(text); {
	case text == "":
		return nil, nil
	case strings.HasPrefix(text, "'") && !strings.HasSuffix(text, "'"): // spreadsheets mark a text in this way
		return json.Marshal(text[1:])
	case lower == "true", lower == "false":
		return []byte(lower), nil
	case rounded.MatchString(text):
		return nil, fmt.Errorf("the %s %.60s may have lost digits: format the column as text, and enter it again", column, text)
	case c.hasDecimalComma && grouped.MatchString(text):
		return nil, fmt.Errorf("the point in the %s %s may separate thousands: remove the point, or add a 0 to the fraction", column, text)
	case json.Valid([]byte(text)):
		return []byte(text), nil
	case bareText.MatchString(text) && !noValue.MatchString(text):
		return json.Marshal(text)
	}
	return nil, fmt.Errorf(`the %s %.60q is neither JSON nor an id: write a text in straight quotes ("), and a number as in 1234.5`, column, text)
}
