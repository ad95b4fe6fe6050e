package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"
	"unicode/utf8"
)

// A colour of a terminal.
type colour string

const (
	red    colour = "\x1b[31m"
	green  colour = "\x1b[32m"
	yellow colour = "\x1b[33m"
	dim    colour = "\x1b[2m"
)

// paint colours s, on a terminal only.
func (c *cli) paint(with colour, s string) string {
	if !c.colour || with == "" {
		return s
	}
	return string(with) + s + "\x1b[0m"
}

// isTerminal reports whether f is a terminal.
func isTerminal(f any) bool {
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

// movesCursor says whether w is a terminal that can do more than scroll.
func movesCursor(w any) bool { return isTerminal(w) && os.Getenv("TERM") != "dumb" }

// showsColour says whether w is a terminal whose user wants colours.
func showsColour(w any) bool { return movesCursor(w) && os.Getenv("NO_COLOR") == "" }

// list is the output of a listing command, in every format.
type list struct {
	head  []string
	rows  []row
	items []any // for json and jsonl, as many as there are rows
	all   any   // json shows this instead of items, if not nil; jsonl too, if there are no items
	title string
	note  string
	empty string  // said to people when there is nothing
	below []*list // further tables, for people
}

type row struct {
	cells  []string
	id     string // for -o id
	colour colour // of the cell under STATUS, or of all
}

func (l *list) add(item any, id string, with colour, cells ...string) {
	l.rows = append(l.rows, row{cells: cells, id: id, colour: with})
	l.items = append(l.items, item)
}

// row adds a row whose first cell is its id.
func (l *list) row(cells ...any) {
	r := row{id: fmt.Sprint(cells[0])}
	for _, c := range cells {
		r.cells = append(r.cells, fmt.Sprint(c))
	}
	l.rows = append(l.rows, r)
}

// say adds a line to the note.
func (l *list) say(format string, args ...any) {
	l.note += strings.Repeat("\n", min(len(l.note), 1)) + visibleLines(fmt.Sprintf(format, args...))
}

// show prints a list in the format asked for.
func (c *cli) show(l *list) error {
	switch c.format {
	case "":
		c.table(l)
		return nil
	case "id":
		for _, r := range l.rows {
			if err := c.verbatim(r.id); err != nil {
				return err
			}
		}
		return nil
	case "jsonl":
		if l.items == nil && l.all != nil {
			l.items = []any{l.all}
		}
		for _, item := range l.items {
			if err := c.json(item, ""); err != nil {
				return err
			}
		}
		return nil
	case "json":
		if l.all != nil {
			return c.json(l.all, "  ")
		}
		if l.items == nil {
			l.items = []any{}
		}
		return c.json(l.items, "  ")
	}
	return badFormat(c.format)
}

func badFormat(format string) error {
	return usagef("-o %s: it is table, json, jsonl or id", format)
}

// checkFormat refuses a format before anything is done, not only when its result
// is to be shown.
func (c *cli) checkFormat() error {
	switch c.format {
	case "table":
		c.format = ""
	case "", "json", "jsonl", "id":
	default:
		return badFormat(c.format)
	}
	return nil
}

// did tells of something that was done to one thing.
func (c *cli) did(done, id string) error {
	if c.format == "" {
		fmt.Fprintf(c.out, "%s %s\n", done, visible(id))
		return nil
	}
	l := &list{}
	l.add(map[string]string{"id": id, "status": done}, id, "")
	l.all = l.items[0]
	return c.show(l)
}

func (c *cli) json(v any, indent string) error {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", indent)
	if err := e.Encode(v); err != nil {
		return err
	}
	return c.verbatim(strings.TrimSuffix(b.String(), "\n"))
}

// table prints for people: columns aligned, control characters made visible.
func (c *cli) table(l *list) {
	if len(l.rows) == 0 && l.empty != "" {
		fmt.Fprintln(c.errs, visibleLines(l.empty))
	}
	if l.title != "" {
		fmt.Fprintln(c.out, visibleLines(l.title))
	}
	if len(l.rows) > 0 && l.head != nil {
		width := make([]int, len(l.head))
		for i, h := range l.head {
			width[i] = len(h)
		}
		for _, r := range l.rows {
			for i := range r.cells {
				r.cells[i] = visible(r.cells[i])
				if i < len(r.cells)-1 { // the last one may be a remark, longer than its column
					width[i] = max(width[i], utf8.RuneCountInString(r.cells[i]))
				}
			}
		}
		c.line(l.head, width, func(int) colour { return dim })
		for _, r := range l.rows {
			c.line(r.cells, width, func(i int) colour {
				if l.head[i] == "STATUS" {
					return r.colour
				}
				return ""
			})
		}
	}
	if l.note != "" {
		fmt.Fprintln(c.out, l.note)
	}
	for i, more := range l.below {
		if i > 0 || l.head != nil {
			fmt.Fprintln(c.out)
		}
		c.table(more)
	}
}

func (c *cli) line(cells []string, width []int, with func(int) colour) {
	var b strings.Builder
	for i, cell := range cells {
		b.WriteString(c.paint(with(i), cell))
		if i < len(cells)-1 {
			b.WriteString(strings.Repeat(" ", width[i]-utf8.RuneCountInString(cell)+2))
		}
	}
	fmt.Fprintln(c.out, strings.TrimRight(b.String(), " "))
}

// brief shortens JSON to fit into a column.
func brief(b []byte, most int) string {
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

// ago says how long ago t was.
func ago(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return short(time.Since(t))
}

func short(d time.Duration) string {
	switch {
	case d < 0:
		return "in " + short(d.Abs())
	case d < time.Minute:
		return d.Round(100 * time.Millisecond).String()
	case d < 48*time.Hour:
		return strings.Replace(d.Round(time.Second).String(), "m0s", "m", 1)
	}
	return fmt.Sprintf("%dd", int(d.Hours()/24))
}

func bytesText(n int64) string {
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

// moment gives a time and how far away it is; "" for none.
func moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	when := ago(t)
	if !strings.HasPrefix(when, "in ") {
		when += " ago"
	}
	return t.Local().Format("2006-01-02 15:04:05.000 -0700") + " (" + when + ")"
}
