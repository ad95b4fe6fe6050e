package cli

import "strings"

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
