package cli

import (
	"regexp"
	"strings"
)

// WritesCSV annotates a command that takes -o csv.
const WritesCSV = "pawl_writes_csv"

// CSVHead prints the names of the columns. A file begins with a byte-order mark, without which Excel does not assume UTF-8.
func (c *CLI) CSVHead(names []string) error {
	if IsTerminal(c.Out) {
		return c.csvLine(names)
	}
	return c.csvLine(append([]string{"\ufeff" + names[0]}, names[1:]...))
}

// CSVRow prints a row as in RFC 4180. It quotes each cell, since spreadsheets may also split a row at semicolons and tabs.
func (c *CLI) CSVRow(cells []string) error {
	quoted := make([]string, len(cells))
	for i, cell := range cells {
		quoted[i] = `"` + strings.ReplaceAll(strings.ToValidUTF8(cell, "\ufffd"), `"`, `""`) + `"`
	}
	return c.csvLine(quoted)
}

func (c *CLI) csvLine(cells []string) error {
	line := strings.Join(cells, ",")
	if !IsTerminal(c.Out) {
		line += "\r"
	}
	return c.Verbatim(line)
}

var (
	// plainText matches a text that is empty, begins with a letter or like JSON, or is a UUID.
	plainText = regexp.MustCompile(`^($|[\pL{\["]|[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$)`)
	// wordyValue matches the truth values and the dates that begin with a letter, such as "SEPT2".
	wordyValue = regexp.MustCompile(`(?i)^((true|false)\s*$|(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)[-\s./,]*\d)`)
)

// CSVText returns the cell for a text of users. It puts an apostrophe before a text that a spreadsheet might take for a formula,
// a number or a date. A text that begins with an apostrophe gets one too, so a program can always remove the first.
func CSVText(text string) string {
	if plainText.MatchString(text) && !wordyValue.MatchString(text) {
		return text
	}
	return "'" + text
}
