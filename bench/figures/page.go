package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const dataFile = "bench/figures/figures.json"

// pages may have generated blocks. A block is named after a table, or "headline" or "machine".
var (
	pages = []string{"docs/performance.md", "README.md"}
	block = regexp.MustCompile(`(?s)<!-- figures: (\w+) -->.*?<!-- end of figures -->`)
)

type (
	// results is the content of the data file, by the names of the tables.
	results map[string]result
	result  struct {
		Machine string            `json:"machine"`
		Method  string            `json:"method"`
		Figures map[string]figure `json:"figures"` // by the keys of the rows
	}
	figure map[string]float64 // by measure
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
		case name == "machine":
			text = "Unless a table says otherwise, the machine has " + all.usualMachine() + ".\n"
		default:
			err = fmt.Errorf("a page asks for the table %q, which does not exist", name)
		}
		return "<!-- figures: " + name + " -->\n\n" + text + "\n<!-- end of figures -->"
	})
	return page, err
}

func (all results) usualMachine() string { return all[tables[0].name].Machine }

// table returns a table with its method. It leaves out the rows and columns that have no figure on record.
func (all results) table(t *table) string {
	r, head := all[t.name], []string{""}
	if r.Figures == nil {
		return "No figures are on record: `make figures TABLES=" + t.name + "` measures them.\n"
	}
	r.Figures = t.withRatios(r.Figures)
	columns := slices.DeleteFunc(slices.Clone(t.columns), func(c column) bool {
		return !slices.ContainsFunc(t.rows, func(row row) bool { return r.Figures[row.key][c.measure] != 0 })
	})
	for _, c := range columns {
		head = append(head, c.title)
	}
	lines := []string{header(head...)}
	for _, row := range t.rows {
		if f, ok := r.Figures[row.key]; ok && row.label != "" {
			cells := []string{row.label}
			for _, c := range columns {
				cells = append(cells, f.show(c))
			}
			lines = append(lines, line(cells...))
		}
	}
	text := strings.Join(lines, "") + "\nMethod: " + r.Method + "."
	if r.Machine != all.usualMachine() {
		text += " Machine: " + r.Machine + "."
	}
	return text + "\n"
}

// withRatios returns a copy of the figures in which the rows of t.against have the column factor. A ratio stands in for
// Pawl's own figure where another table has that figure already.
func (t *table) withRatios(figures map[string]figure) map[string]figure {
	figures = maps.Clone(figures)
	for theirs, ours := range t.against {
		if f := maps.Clone(figures[theirs]); f[rate.measure] != 0 {
			f[factor.measure] = figures[ours].timesTheRateOf(f)
			figures[theirs] = f
		}
	}
	return figures
}

// timesTheRateOf returns the rate of f as a multiple of the rate of another figure.
func (f figure) timesTheRateOf(other figure) float64 { return f[rate.measure] / other[rate.measure] }

// headline returns the tables of the README.
func (all results) headline() string {
	lines := []string{header("a durable counter", "1 client: p50", "64 clients: calls/s")}
	for _, h := range headline {
		figures := all[h.table].Figures
		lines = append(lines, line(h.label, figures[h.one].show(p50), figures[h.many].show(calls)))
	}
	lines = append(lines, "\n", header("an order of three actions: Pawl's rate, against", "1 client", "64 clients"))
	for _, p := range peers {
		figures, cells := all[p.table].Figures, []string{p.label}
		for i, key := range p.theirs {
			ratio := figures[key]["ops_ratio"]
			if p.ours[i] != "" {
				ratio = figures[p.ours[i]].timesTheRateOf(figures[key])
			}
			cells = append(cells, digits(ratio)+" x")
		}
		lines = append(lines, line(cells...))
	}
	return strings.Join(lines, "")
}

func header(titles ...string) string {
	return line(titles...) + "| --- |" + strings.Repeat(" ---: |", len(titles)-1) + "\n"
}

func line(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// show returns a measure with the unit that its name gives, or "" if the figure lacks it.
func (f figure) show(c column) string {
	v := f[c.measure]
	switch time := strings.Contains(c.measure, "_us"); {
	case v == 0:
		return ""
	case time && v < 1:
		return digits(v*1e3) + " ns"
	case time && v < 1e3:
		return digits(v) + " us"
	case time && v < 1e6:
		return digits(v/1e3) + " ms"
	case time:
		return digits(v/1e6) + " s"
	case strings.HasSuffix(c.measure, "_mib"):
		return digits(v) + " MiB"
	case strings.HasSuffix(c.measure, "_ratio"), strings.Contains(c.measure, "_to_"):
		return digits(v) + " x"
	case strings.HasSuffix(c.measure, "_per_s"):
		return digits(v)
	}
	return digits(v) + " B"
}

// digits rounds to three digits, and puts commas between thousands.
func digits(v float64) string {
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'e', 2, 64), 64) // it is a number
	s := strconv.FormatFloat(v, 'f', -1, 64)
	for i := len(s) - 3; i > 0 && v >= 1000; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}
