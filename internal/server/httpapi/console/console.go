// Package console serves the files of the web console (docs/operate/console.md).
//
// The console is a page in web/ that needs no build step, and uses only /v1. web/lib has its
// libraries and fonts as their packages publish them; vendor.sh fetches them again.
//
//	app.js          the frame, the addresses of the screens, the keys
//	api.js          requests, and answers that stay up to date
//	acts.js         dialogs for the acts of operators; form.js, the fields for an input; undos.js, their undos; redo.js, a redo; progress.js, clearing progress
//	settle.js       the settlement of one action in doubt; settlemany.js, of many, from a file
//	screens/        one file for each screen
//
// All addresses in the page are relative, so it works below any prefix.
package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
)

//go:embed web
var web embed.FS

// The operating system's table of types may be wrong about scripts.
var types = map[string]string{
	".js": "text/javascript; charset=utf-8", ".mjs": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
	".woff2": "font/woff2", ".svg": "image/svg+xml", ".txt": "text/plain; charset=utf-8",
}

const policy = "default-src 'none'; script-src 'self' 'sha256-%s'; style-src 'self'; font-src 'self'; img-src 'self' data:; " +
	"connect-src 'self'; base-uri 'none'; frame-ancestors 'none'; form-action 'none'"

type file struct {
	plain, packed []byte
	etag          string
}

// files returns the files by their names below web, and compresses them at the first call.
var files = sync.OnceValue(func() map[string]file {
	all := map[string]file{}
	_ = fs.WalkDir(web, "web", func(name string, _ fs.DirEntry, _ error) error {
		if b, err := web.ReadFile(name); err == nil { // else a directory
			var packed bytes.Buffer
			z := gzip.NewWriter(&packed)
			_, _ = z.Write(b) // into memory
			_ = z.Close()
			all[strings.TrimPrefix(name, "web/")] = file{b, packed.Bytes(), fmt.Sprintf(`W/"%.12x"`, sha256.Sum256(b))}
		}
		return nil
	})
	return all
})

// Serves reports whether a request is for the console's files, which contain no data of the application.
func Serves(r *http.Request) bool {
	p := r.URL.Path
	return (p == "/" || p == "/ui" || strings.HasPrefix(p, "/ui/")) && (r.Method == http.MethodGet || r.Method == http.MethodHead)
}

// Serve answers a request for which Serves is true. Every address that is not that of a file gets the page.
func Serve(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	name, ok := strings.CutPrefix(r.URL.EscapedPath(), "/ui/")
	if !ok {
		h.Set("Location", "ui/") // http.Redirect would make it absolute, without the prefix
		w.WriteHeader(http.StatusFound)
		return
	}
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-cache")
	f, ok := files()[name]
	if !ok || types[path.Ext(name)] == "" {
		page(w, strings.Count(name, "/"))
		return
	}
	h.Set("Content-Type", types[path.Ext(name)])
	h.Set("ETag", f.etag)
	h.Set("Vary", "Accept-Encoding")
	b := f.plain
	if len(f.packed) < len(b) && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		b = f.packed
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(b))
}

// page writes the page for an address that is depth segments below /ui/.
func page(w http.ResponseWriter, depth int) {
	text := strings.ReplaceAll(string(files()["index.html"].plain), `"./`, `"./`+strings.Repeat("../", min(depth, 16)))
	_, imports, _ := strings.Cut(text, `<script type="importmap">`)
	imports, _, _ = strings.Cut(imports, "</script>")
	sum := sha256.Sum256([]byte(strings.ReplaceAll(imports, "\r", ""))) // as a browser reads it
	w.Header().Set("Content-Security-Policy", fmt.Sprintf(policy, base64.StdEncoding.EncodeToString(sum[:])))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	fmt.Fprint(w, text)
}
