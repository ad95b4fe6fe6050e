package v1

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"path"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// Links returns the handler of links that answer questions; see pawl.App.AnswerHandler. An answer
// has at most limit bytes, and at most large.Inspected, since anybody with a link may send one.
func Links(operator func() (engine.Operator, error), limit int) http.Handler {
	entrance := newDoor()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Cache-Control", "no-store")
		h.Set("Referrer-Policy", "same-origin") // the link is the permission
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
		p := entrance.pass(w, r, large.Inspected)
		defer p.leave()
		p.most = min(limit, large.Inspected)
		l := link{w: w, r: r, id: path.Base(r.URL.Path)}
		op, err := operator()
		switch {
		case err != nil:
			l.end(err)
		case r.Method == http.MethodPost:
			l.end(l.answer(op))
		case r.Method == http.MethodGet || r.Method == http.MethodHead:
			l.show(op)
		default:
			h.Set("Allow", "GET, POST")
			w.WriteHeader(http.StatusMethodNotAllowed)
		}
	})
}

// link is a request for a link.
type link struct {
	w      http.ResponseWriter
	r      *http.Request
	id     string
	person bool // it comes from the page, and is answered with one
}

func (l *link) show(op engine.Operator) {
	l.person = true
	a, err := openQuestion(l.r.Context(), op, l.id)
	if err != nil {
		l.end(err)
		return
	}
	var subject bytes.Buffer
	q := describeQuestion(a)
	_ = json.Indent(&subject, q.Subject, "", "  ") // empty without a subject
	if x := q.SubjectLarge; x != nil {
		fmt.Fprintf(&subject, "%s… (%d bytes)", x.Head, x.Size)
	}
	l.page(http.StatusOK, q.Name+" for "+q.Type+" "+q.Actor, fmt.Sprintf(
		`<pre>%s</pre><form method="post"><label>Your answer<textarea name="answer" rows="3">%s</textarea></label><button>Send this answer</button></form>`,
		html.EscapeString(subject.String()), html.EscapeString(cmp.Or(l.r.URL.Query().Get("answer"), string(q.Example)))))
}

// answer takes the answer from the form, or the body, or else the link.
func (l *link) answer(op engine.Operator) error {
	b, err := received(l.r)
	if err != nil {
		return err
	}
	if l.person = bytes.HasPrefix(b, []byte("answer=")); l.person || len(b) == 0 {
		form, _ := url.ParseQuery(cmp.Or(string(b), l.r.URL.RawQuery)) // a malformed one has no JSON
		b = []byte(form.Get("answer"))
	}
	if b, err = jsonOf(b); err != nil {
		return err
	}
	return replyTo(l.r.Context(), op, l.id, compact(b))
}

func (l *link) end(err error) {
	if err == nil {
		if l.person {
			l.page(http.StatusOK, "Thank you", "<p>Your answer is recorded.</p>")
		} else {
			l.w.WriteHeader(http.StatusNoContent)
		}
		return
	}
	p := problemOf(err)
	if p.Status >= 500 { // strangers learn nothing about the engine
		p = problem(engine.ErrUnavailable, "try again later")
	}
	if l.person {
		l.page(p.Status, "Your answer was not accepted", "<p>"+html.EscapeString(p.Detail)+"</p>")
	} else {
		write(l.w, p.Status, "application/problem+json", p)
	}
}

// page writes a page whose body is HTML already.
func (l *link) page(status int, title, body string) {
	l.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	l.w.WriteHeader(status)
	_, _ = fmt.Fprintf(l.w, linkPage, html.EscapeString(title), body) // fails only if the client has gone
}

const linkPage = `<!doctype html>
<html lang="en"><meta name="viewport" content="width=device-width, initial-scale=1"><title>%[1]s</title>
<style>
:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
body { max-width: 36rem; margin: 3rem auto; padding: 0 1rem }
pre { overflow: auto }
textarea { display: block; box-sizing: border-box; width: 100%%; margin: .25rem 0 1rem; padding: .5rem }
button { font: inherit; padding: .5rem 1rem }
</style>
<h1>%[1]s</h1>
%[2]s
</html>
`
