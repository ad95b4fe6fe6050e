// Package page is the web page of the shipping application: a map with its ships, orders and
// failures, and the reports. The scripts in web need no library and no build step. The program
// in map has made web/world.json.
package page

import (
	"embed"
	"html/template"
	"io"
	"net/http"

	"github.com/pawl-go/pawl/examples/shipping/results"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
	"github.com/pawl-go/pawl/internal/devtools/chaos/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/console"
)

//go:embed web page.html
var files embed.FS

// Handler serves the live page at /, the report of the present run at /report, and those on
// record at /report/ENGINE. The live page polls /feed of package simulator.
func Handler(present func() chaos.Result) http.Handler {
	page := template.Must(template.ParseFS(files, "page.html"))
	mux := http.NewServeMux()
	show := func(pattern string, get func() (*report.Report, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			rep, err := get()
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			w.Header().Set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'; base-uri 'none'")
			_ = page.Execute(w, map[string]any{"Path": r.URL.Path, "Report": rep, "Engines": results.Engines}) // the client has left
		})
	}
	show("/{$}", func() (*report.Report, error) { return nil, nil })
	show("/report", func() (*report.Report, error) {
		r := report.Of(present())
		r.Beside = &results.Paper
		return r, nil
	})
	for _, e := range results.Engines {
		show("/report/"+e.Name, func() (*report.Report, error) { return e.Report(results.Kept) })
	}
	mux.Handle("/web/", http.FileServerFS(files))
	mux.HandleFunc("/web/report.css", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/css")
		_, _ = io.WriteString(w, report.Style())
	})
	mux.HandleFunc("/ui/lib/inter-latin-wght-normal.woff2", console.Serve)
	return mux
}
