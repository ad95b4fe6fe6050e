package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
)

// Colour is a colour of a terminal.
type Colour string

const (
	Red    Colour = "\x1b[31m"
	Green  Colour = "\x1b[32m"
	Yellow Colour = "\x1b[33m"
	Dim    Colour = "\x1b[2m"
)

// Paint colours s, on a terminal only.
func (c *CLI) Paint(with Colour, s string) string {
	if !c.Colour || with == "" {
		return s
	}
	return string(with) + s + "\x1b[0m"
}

// IsTerminal reports whether f is a terminal.
func IsTerminal(f any) bool {
	file, ok := f.(*os.File)
	if !ok {
		return false
	}
	fi, err := file.Stat()
	if err != nil || fi.Mode()&os.ModeCharDevice == 0 {
		return false
	}
	null, err := os.Stat(os.DevNull)
	return err != nil || !os.SameFile(fi, null)
}

// MovesCursor says whether w is a terminal that can do more than scroll.
func MovesCursor(w any) bool { return IsTerminal(w) && os.Getenv("TERM") != "dumb" }

// ShowsColour says whether w is a terminal whose user wants colours.
func ShowsColour(w any) bool { return MovesCursor(w) && os.Getenv("NO_COLOR") == "" }

// List is the output of a listing command, in every format.
type List struct {
	Head  []string
	Rows  []row
	Items []any // for json and jsonl, as many as there are rows
	All   any   // json shows this instead of items, if not nil; jsonl too, if there are no items
	Title string
	Note  string
	Empty string  // said to people when there is nothing
	Below []*List // further tables, for people
}

type row struct {
	cells  []string
	ID     string // for -o id
	colour Colour // of the cell under STATUS, or of all
}

// Add adds an item, with its id and its row in the table.
func (l *List) Add(item any, id string, with Colour, cells ...string) {
	l.Rows = append(l.Rows, row{cells: cells, ID: id, colour: with})
	l.Items = append(l.Items, item)
}

// Row adds a row whose first cell is its id.
func (l *List) Row(cells ...any) {
	r := row{ID: fmt.Sprint(cells[0])}
	for _, c := range cells {
		r.cells = append(r.cells, fmt.Sprint(c))
	}
	l.Rows = append(l.Rows, r)
}

// Say adds a line to the note.
func (l *List) Say(format string, args ...any) {
	l.Note += strings.Repeat("\n", min(len(l.Note), 1)) + VisibleLines(fmt.Sprintf(format, args...))
}

// Show prints a list in the format asked for.
func (c *CLI) Show(l *List) error {
	switch c.Format {
	case "":
		c.Table(l)
		return nil
	case "id":
		for _, r := range l.Rows {
			if err := c.Verbatim(r.ID); err != nil {
				return err
			}
		}
		return nil
	case "jsonl":
		if l.Items == nil && l.All != nil {
			l.Items = []any{l.All}
		}
		for _, item := range l.Items {
			if err := c.JSON(item, ""); err != nil {
				return err
			}
		}
		return nil
	case "json":
		if l.All != nil {
			return c.JSON(l.All, "  ")
		}
		if l.Items == nil {
			l.Items = []any{}
		}
		return c.JSON(l.Items, "  ")
	}
	return BadFormat(c.Format)
}

// BadFormat returns the error for an unknown value of --output.
func BadFormat(format string) error {
	return Usagef("-o %s is not a format: use table, json, jsonl or id", format)
}

// checkFormat refuses a format before anything is done, not only when its result
// is to be shown.
func (c *CLI) checkFormat(cmd *cobra.Command) error {
	switch c.Format {
	case "table":
		c.Format = ""
	case "", "json", "jsonl", "id":
	case "csv":
		if cmd.Annotations[WritesCSV] == "" {
			return BadFormat(c.Format)
		}
		if c.watch {
			return unwatchable()
		}
	default:
		return BadFormat(c.Format)
	}
	return nil
}

// Did tells of something that was done to one thing.
func (c *CLI) Did(done, id string) error {
	if c.Format == "" {
		fmt.Fprintf(c.Out, "%s %s\n", done, Visible(id))
		return nil
	}
	l := &List{}
	l.Add(map[string]string{"id": id, "status": done}, id, "")
	l.All = l.Items[0]
	return c.Show(l)
}

// JSON prints a value; with an empty indent, on one line.
func (c *CLI) JSON(v any, indent string) error {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", indent)
	if err := e.Encode(v); err != nil {
		return err
	}
	return c.Verbatim(strings.TrimSuffix(b.String(), "\n"))
}

// Table prints for people: columns aligned, control characters made visible.
func (c *CLI) Table(l *List) {
	if len(l.Rows) == 0 && l.Empty != "" {
		fmt.Fprintln(c.Errs, VisibleLines(l.Empty))
	}
	if l.Title != "" {
		fmt.Fprintln(c.Out, VisibleLines(l.Title))
	}
	if len(l.Rows) > 0 && l.Head != nil {
		width := make([]int, len(l.Head))
		for i, h := range l.Head {
			width[i] = len(h)
		}
		for _, r := range l.Rows {
			for i := range r.cells {
				r.cells[i] = Visible(r.cells[i])
				if i < len(r.cells)-1 { // the last one may be a remark, longer than its column
					width[i] = max(width[i], utf8.RuneCountInString(r.cells[i]))
				}
			}
		}
		c.Line(l.Head, width, func(int) Colour { return Dim })
		for _, r := range l.Rows {
			c.Line(r.cells, width, func(i int) Colour {
				if l.Head[i] == "STATUS" {
					return r.colour
				}
				return ""
			})
		}
	}
	if l.Note != "" {
		fmt.Fprintln(c.Out, l.Note)
	}
	for i, more := range l.Below {
		if i > 0 || l.Head != nil {
			fmt.Fprintln(c.Out)
		}
		c.Table(more)
	}
}

// Line prints a row of a table, with the width and the colour of each column.
func (c *CLI) Line(cells []string, width []int, with func(int) Colour) {
	var b strings.Builder
	for i, cell := range cells {
		b.WriteString(c.Paint(with(i), cell))
		if i < len(cells)-1 {
			b.WriteString(strings.Repeat(" ", width[i]-utf8.RuneCountInString(cell)+2))
		}
	}
	fmt.Fprintln(c.Out, strings.TrimRight(b.String(), " "))
}

// Brief shortens JSON to fit into a column.
func Brief(b []byte, most int) string {
	var out bytes.Buffer
	s := string(b)
	if json.Compact(&out, b) == nil {
		s = out.String()
	}
	if r := []rune(s); len(r) > most {
		return string(r[:most-3]) + "..."
	}
	return s
}

// Ago says how long ago t was.
func Ago(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return Short(time.Since(t))
}

// Short rounds a duration for a table.
func Short(d time.Duration) string {
	switch {
	case d < 0:
		return "in " + Short(d.Abs())
	case d < time.Minute:
		return d.Round(100 * time.Millisecond).String()
	case d < 48*time.Hour:
		return strings.Replace(d.Round(time.Second).String(), "m0s", "m", 1)
	}
	return fmt.Sprintf("%dd", int(d.Hours()/24))
}

// BytesText returns a size with its unit.
func BytesText(n int64) string {
	const unit = 1024
	if n < unit {
		return fmt.Sprintf("%d B", n)
	}
	div, exp := int64(unit), 0
	for m := n / unit; m >= unit; m /= unit {
		div *= unit
		exp++
	}
	return fmt.Sprintf("%.1f %ciB", float64(n)/float64(div), "KMGTPE"[exp])
}

// Moment gives a time and how far away it is; "" for none.
func Moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	when := Ago(t)
	if !strings.HasPrefix(when, "in ") {
		when += " ago"
	}
	return t.Local().Format("2006-01-02 15:04:05.000 -0700") + " (" + when + ")"
}
