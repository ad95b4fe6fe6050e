package report

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"
	"os"
	"path/filepath"
)

var (
	//go:embed chart.css
	chartStyle string
	//go:embed page.css
	pageStyle string
	//go:embed report.html
	pageText string
)

// Style returns the style sheet for the result of Report.Main.
func Style() string { return chartStyle + pageStyle }

func (r *Report) execute(name string) ([]byte, error) {
	t, err := template.New("page").Funcs(template.FuncMap{"style": func() template.CSS { return template.CSS(Style()) }}).Parse(pageText)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.ExecuteTemplate(&b, name, r)
	return b.Bytes(), err
}

// Main returns the report as the element main of a page.
func (r *Report) Main() (template.HTML, error) {
	b, err := r.execute("main")
	return template.HTML(b), err
}

// Write writes report.html, report.json, and report.md with its plots into a directory.
func (r *Report) Write(dir string) (err error) {
	files := r.markdown()
	if files["report.html"], err = r.execute("page"); err != nil {
		return err
	}
	if files["report.json"], err = json.Marshal(r); err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// markdown returns report.md and its plots, by their names.
func (r *Report) markdown() map[string][]byte {
	files := map[string][]byte{}
	md := fmt.Appendf(nil, "# %s\n\n%s %s\n\n%s", r.Verdict(), r.Setting(), r.Typical(), r.Held().Markdown())
	for _, run := range r.Runs {
		if run.Error != "" {
			md = fmt.Appendf(md, "\n````\nseed %d: %s\n````\n", run.Seed, run.Error)
		}
	}
	for _, g := range r.Groups {
		md = fmt.Appendf(md, "\n## %s\n\n%s\n", g.Title(), g.Phases().Markdown())
		for i, p := range []*Plot{g.PhasePlot(), r.LatencyPlot(g)} {
			name := fmt.Sprintf("report-%s-%d.svg", g.Kind, i+1)
			files[name], md = p.File(), fmt.Appendf(md, "![%s](%s)\n", p.title, name)
		}
		md = fmt.Appendf(md, "\n%s", r.Longest(g.Kind).Markdown())
	}
	files["report.md"] = fmt.Appendf(md, "\n## Runs\n\n%s", r.Sittings().Markdown())
	return files
}
