package access

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const list = `# the people
alice operator token-of-alice-0000
bo viewer token-of-bo-0000
sso proxy token-of-sso-0000
carol operator -
`

func door(t *testing.T, text string) *Door {
	file := filepath.Join(t.TempDir(), "people")
	os.WriteFile(file, []byte(text), 0o600)
	d, err := NewDoor("own", file, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func request(t *testing.T) *http.Request {
	return httptest.NewRequestWithContext(t.Context(), "GET", "https://pawl.test/", nil)
}

func TestTokensAndProxies(t *testing.T) {
	const sso = "token-of-sso-0000"
	for _, c := range []struct {
		more, token, users string
		want               Person
	}{
		{"", "own", "", Person{"", Operator}},
		{"", "token-of-bo-0000", "carol", Person{"bo", Viewer}}, // only a proxy may name another
		{"", "-", "carol", Person{}},
		{"", "", "carol", Person{}},
		{"", sso, "carol", Person{"carol", Operator}},
		{"", sso, "carol dan", Person{}}, // the user has sent one of them
		{"", sso, "dan", Person{"dan", ""}},
		{"* monitor -", sso, "dan", Person{"dan", Monitor}},
		{"* monitor -", sso, "", Person{}},
		{"", sso, "sso", Person{}},
	} {
		r := request(t)
		r.Header = http.Header{"Authorization": {"Bearer " + c.token}, HeaderUser: strings.Fields(c.users)}
		if got, _ := door(t, list+c.more).Identify(r); got != c.want {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestLoginsEnd(t *testing.T) {
	rewrite := func(text string) func(*Door, *http.Request) {
		return func(d *Door, _ *http.Request) {
			os.WriteFile(d.file, []byte(text), 0o600)
			<-time.After(time.Second)
		}
	}
	for name, end := range map[string]func(*Door, *http.Request){
		"12 hours":      func(*Door, *http.Request) { <-time.After(12 * time.Hour) },
		"logout":        func(d *Door, r *http.Request) { d.Logout(httptest.NewRecorder(), r) },
		"a new token":   rewrite("alice operator another-token-0000"),
		"a broken file": rewrite(list + "x"),
	} {
		synctest.Test(t, func(t *testing.T) {
			d, r, w := door(t, list), request(t), httptest.NewRecorder()
			d.Login(w, r, "token-of-alice-0000")
			c := w.Result().Cookies()[0]
			r.AddCookie(c)
			if p, _ := d.Identify(r); p.Name != "alice" || !c.HttpOnly || !c.Secure || c.SameSite != http.SameSiteStrictMode {
				t.Fatalf("%+v with the cookie %v", p, c)
			}
			end(d, r)
			if p, _ := d.Identify(r); p.Role != "" {
				t.Errorf("after %s: %+v", name, p)
			}
		})
	}
}

func TestGuessesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := door(t, list)
		try := func(from, token string, want error) {
			t.Helper()
			r := request(t)
			r.RemoteAddr = from
			if _, err := d.Login(httptest.NewRecorder(), r, token); !errors.Is(err, want) {
				t.Errorf("%s with %q: %v, want %v", from, token, err, want)
			}
		}
		for _, token := range []string{"", "-", "token-of-sso-0000", "a", "b"} {
			try("a:1", token, ErrWrongToken)
		}
		try("a:2", "own", ErrTooMany)
		try("b:1", "own", nil)
		<-time.After(61 * time.Second)
		try("a:1", "own", nil)
	})
}

func FuzzParse(f *testing.F) {
	f.Add(list)
	for _, line := range []string{"x viewer", "x token-of-x-000000 viewer", "x viewer token-of", "bo viewer -", "x operator token-of-bo-0000"} {
		if _, err := parse(list + line); err == nil || !strings.Contains(err.Error(), "line 6") || strings.Contains(err.Error(), "token-of") {
			f.Errorf("%q: %v", line, err)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := parse(text)
		for token, p := range all.byToken {
			if token == digestOf("-") || token == digestOf("") || all.roles[p.Name] != p.Role {
				t.Errorf("%+v is admitted", p)
			}
		}
	})
}
