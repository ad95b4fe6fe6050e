package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const dataFile = "internal/bench/figures/figures.json"

// pages may have generated blocks. A block is named after a table, or "headline" or "origin".
var (
	pages = []string{"docs/performance.md", "README.md"}
	block = regexp.MustCompile(`(?s)<!-- figures: (\w+) -->.*?<!-- end of figures -->`)
)

// runList matches the values of a measure in the data file, which stand on one line.
var runList = regexp.MustCompile(`\[\n[^]]*]`)

type (
	// results is the content of the data file, by the names of the tables.
	results map[string]result
	result  struct {
		origin
		Method  string  `json:"method"`
		Figures samples `json:"figures"`
	}
)

func load(root string) (all results, err error) {
	text, err := os.ReadFile(filepath.Join(root, dataFile))
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	return all, err
}

// publish writes the data file and the pages.
func (all results) publish(root string) error {
	data, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	data = runList.ReplaceAllFunc(data, func(list []byte) []byte { return bytes.Join(bytes.Fields(list), nil) })
	err = os.WriteFile(filepath.Join(root, dataFile), append(data, '\n'), 0o644)
	for _, page := range pages {
		file := filepath.Join(root, page)
		old, readErr := os.ReadFile(file)
		text, fillErr := all.fill(string(old))
		if err = errors.Join(err, readErr, fillErr); err == nil {
			err = os.WriteFile(file, []byte(text), 0o644)
		}
	}
	return err
}

// fill replaces the generated blocks of a page.
func (all results) fill(page string) (_ string, err error) {
	page = block.ReplaceAllStringFunc(page, func(old string) string {
		name, text := block.FindStringSubmatch(old)[1], ""
		switch t := tableNamed(name); {
		case t != nil:
			text = all.table(t)
		case name == "headline":
			text = all.headline()
		case name == "origin":
			text = all.origins()
		default:
			err = fmt.Errorf("a page asks for the table %q, which does not exist", name)
		}
		return "<!-- figures: " + name + " -->\n\n" + text + "\n<!-- end of figures -->"
	})
	return page, err
}

// table returns a table with its method. It leaves out the rows and columns that have no figure on record.
func (all results) table(t *table) string {
	r, head := all[t.name], []string{""}
	if r.Figures == nil {
		return "No figures are on record: `make figures TABLES=" + t.name + "` measures them.\n"
	}
	columns := slices.DeleteFunc(slices.Concat(t.columns, t.details), func(c column) bool {
		return !slices.ContainsFunc(t.rows, func(row row) bool { return r.Figures[row.key][c.measure] != nil })
	})
	for _, c := range columns {
		head = append(head, c.title)
	}
	lines := []string{header(head...)}
	for _, row := range t.rows {
		f, ok := r.Figures[row.key]
		if !ok {
			continue
		}
		cells := []string{row.label}
		for _, c := range columns {
			if slices.Contains(t.details, c) {
				cells = append(cells, f.show(c))
			} else {
				cells = append(cells, f.showWithRange(c))
			}
		}
		lines = append(lines, line(cells...))
	}
	text := strings.Join(lines, "") + "\nMethod: " + r.Method + "."
	if r.origin != all.usualOrigin() {
		text += " Measured " + r.String() + "."
	}
	return text + "\n"
}

func header(titles ...string) string {
	return line(titles...) + "| --- |" + strings.Repeat(" ---: |", len(titles)-1) + "\n"
}

func line(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }
