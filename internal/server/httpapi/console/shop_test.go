//go:build packages

package console_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	defer rig.Clean()
	m.Run()
}

const (
	ownToken = "token-of-the-application"
	people   = "alice operator token-of-alice-0000\nbo viewer token-of-bo-0000\ncy monitor token-of-cy-0000\n"

	outage = "POST https://api.nordic.example/transfers: 503 Service Unavailable"
	bounce = "smtp: 550 5.1.1 mailbox unavailable"
)

// shop is the roastery with its console.
type shop struct {
	*testing.T
	ctx context.Context
	url string // above /ui and /v1

	server *rig.Process // nil if the engine is embedded
	args   []string

	asOwner bool // the server has the token of this user
}

func (s *shop) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *shop) join(engine, name string, more ...func(*pawl.App)) *pawl.App {
	app, err := pawl.Open(s.Context(), engine, pawl.Config{App: "roastery", Component: name, Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	s.Cleanup(func() { app.Close() })
	register(app)
	for _, register := range more {
		register(app)
	}
	s.must(app.Start(s.Context()))
	s.ctx = app.Context(s.Context())
	return app
}

// embedded serves the console from the application, below a prefix.
func embedded(t *testing.T, more ...func(*pawl.App)) *shop {
	s := &shop{T: t}
	app := s.join("local:"+t.TempDir()+"?durability=process", "shop-1", more...)
	server := httptest.NewServer(http.StripPrefix("/admin", app.Console(login.Anyone)))
	t.Cleanup(server.Close)
	s.url = server.URL + "/admin"
	return s
}

// served has the console in a process of pawl serve, with a file of people, or with no setting.
func served(t *testing.T, login bool) *shop {
	s, dir := &shop{T: t, asOwner: !login}, t.TempDir()
	addrs, err := ports.Addresses(1)
	s.must(err)
	s.url, s.args = "http://"+addrs[0], []string{"serve", "--app", "roastery", "--data", dir, "--listen", addrs[0], "--durability", "process", "--heartbeat-timeout", "1m", "--resume-timeout", "30s"}
	if login {
		s.args = append(s.args, "--token-file", s.file(ownToken), "--people", s.file(people))
	}
	s.serve()
	s.join("pawl:"+dir, "shop-1")
	return s
}

var built = flag.String("pawl", "", "path of the command pawl (default: it is built)")

func command(t *testing.T) string {
	if *built != "" {
		return *built
	}
	return rig.Pawl(t)
}

func (s *shop) serve() {
	s.server = rig.Start(s.T, "serve", nil, command(s.T), s.args...)
	s.server.Line("console=" + s.url + "/ui/")
}

func (s *shop) file(text string) string {
	name := filepath.Join(s.TempDir(), "file")
	s.must(os.WriteFile(name, []byte(text), 0o600))
	return name
}

// send makes a request with headers in pairs.
func (s *shop) send(method, path, body string, headers ...string) (*http.Response, string) {
	s.Helper()
	r, err := http.NewRequestWithContext(s.Context(), method, s.url+path, strings.NewReader(body))
	s.must(err)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	r.Host = r.Header.Get("Host")
	resp, err := owner.Client(nil).Do(r)
	s.must(err)
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	s.must(err)
	return resp, string(b)
}

// do makes a request to /v1 as the application, which must succeed.
func (s *shop) do(method, path, body string) string {
	s.Helper()
	token := ownToken
	if s.asOwner {
		token = string(owner.Find())
	}
	resp, text := s.send(method, "/v1/"+path, body, "Authorization", "Bearer "+token)
	if resp.StatusCode >= 300 {
		s.Fatalf("%s %s: %s", method, path, text)
	}
	return text
}

func get[T any](s *shop, path string) (v T) {
	s.Helper()
	s.must(json.Unmarshal([]byte(s.do("GET", path, "")), &v))
	return v
}

// until waits for an answer of /v1 that contains a text.
func (s *shop) until(path, want string) {
	s.Helper()
	for late := time.After(5 * time.Minute); !strings.Contains(s.do("GET", path, ""), want); {
		select {
		case <-late:
			s.Fatalf("%s lacks %s: %.2000s", path, want, s.do("GET", path, ""))
		case <-time.After(30 * time.Millisecond):
		}
	}
}

func (s *shop) set(actor, cell, text string) {
	s.do("PUT", "actors/"+actor+"/state/"+cell, fmt.Sprintf("%q", text))
}

// tell returns the id of the invocation.
func (s *shop) tell(actor, method string, in any) string {
	s.Helper()
	b, _ := json.Marshal(in)
	var a v1.Accepted
	s.must(json.Unmarshal([]byte(s.do("POST", "actors/"+actor+"/tell/"+method, string(b))), &a))
	return a.ID
}

func (s *shop) done(id string) string {
	s.Helper()
	s.until("invocations/"+id, `"status":"done"`)
	return id
}

func (s *shop) park(mailbox, why string, n int) {
	s.set("Mailbox/"+mailbox, "bounce", why)
	for range n {
		s.until("invocations/"+s.tell("Mailbox/"+mailbox, "Send", "Your coffee is on its way"), `"status":"parked"`)
	}
}

// checkouts starts those of the guests from one number to another, at the bank nordic. Each is four calls.
func (s *shop) checkouts(from, to int) {
	for i := from; i < to; i++ {
		s.must(pawl.Tell(s.ctx, pawl.Actor[*Cart](fmt.Sprint("guest", i)), (*Cart).Checkout, Purchase{Grams: 250, Bank: "nordic"}))
	}
}

func (s *shop) open(screen string) *browser.Page {
	p := browser.Open(s.T)
	if s.asOwner { // a cookie would end with the server
		p.Do("Network.enable", nil, nil)
		p.Do("Network.setExtraHTTPHeaders", browser.Params{"headers": browser.Params{"Authorization": "Bearer " + owner.Find()}}, nil)
	}
	p.Go(s.url + "/ui/" + screen)
	return p
}

func (s *shop) openAs(person, screen string) *browser.Page {
	p := s.open(screen)
	logIn(p, person)
	return p
}

func logIn(p *browser.Page, person string) {
	p.Fill("[name=token]", "token-of-"+person+"-0000")
	p.Press("Enter")
	p.Shows("nav", person)
}

// screen is an address, a part of its sentence, and a text below that.
type screen struct{ name, path, says, shows string }

// badDay gives every screen something to show.
func (s *shop) badDay() []screen {
	done := s.done(s.tell("Cart/jun", "Checkout", Purchase{"sidamo", 500, "nordic", true}))
	s.park("ines", bounce, 3)
	s.park("otto", "dial tcp 10.0.4.17:587: i/o timeout", 1)
	s.do("PUT", "actors/Stock/kona/reminders/stocktaking", `{"method": "Recount", "input": 2, "every": "1h"}`)
	s.tell("Mailbox/jun", "Send?delay=72h", "How was your coffee?")
	s.set("Bank/nordic", "outage", outage)
	stuck := s.tell("Cart/goro", "Checkout", Purchase{"tarrazu", 250, "nordic", false})
	s.until("waits", `"state":"retrying"`)
	s.checkouts(0, 12)
	s.do("POST", "actors/Stock/kona/pause", "")
	for _, customer := range []string{"dana", "emil", "dana", "dana"} {
		s.tell("Cart/"+customer, "Checkout", Purchase{"kona", 250, "acme", false})
	}
	s.tell("Order/jun-1001", "Refund", "the bag was torn")
	s.tell("Invoice/17", "Settle", nil)
	s.until("waits", `"waiting":60,`)
	return []screen{
		{"overview", "", "1 call keeps failing. 4 calls are parked. 60 calls wait, most of them for Bank/nordic.", "Carrier.Book"},
		{"waits", "waits", "Bank/nordic holds up 51 calls. 9 others wait for 2 more actors.", "Wallet.Charge"},
		{"waits-table", "waits?as=table", "holds up 51", "for a callee"},
		{"problems", "needs", "1 call keeps failing. 4 calls are parked for 2 reasons.", "51 more calls wait for it"},
		{"search", "search?q=Cart/guest", "10 results for Cart/guest.", "Cart/guest11"},
		{"invocations", "invocations", "are open", "held up by Bank/nordic"},
		{"invocation", "invocations/" + done, "Checkout for Cart/jun took", "NW-"},
		{"invocation-stuck", "invocations/" + stuck, "Checkout for Cart/goro has taken", outage},
		{"actors", "actors?type=Cart&prefix=guest1", "Cart has 3 actors beginning with guest1.", "guest11"},
		{"actor", "actors/Bank/nordic?edit=outage", "nordic keeps trying Transfer, with 12 calls queued. In all 51", "Pause, save, resume"},
		{"find", "find", "a value in Cart.orders.", "Actors"},
		{"history", "history", "Each stays for 7 d.", "errors"},
		{"actor-map", "actors/Wallet/jun", "jun is idle.", "transfer-"},
		{"questions", "questions", "1 event is awaited.", "the bag was torn"},
		{"limits", "limits", "No call waits for a limit.", "4 at once, 2 for each country"},
		{"schedules", "schedules", "1 reminder and 1 delayed tell wait", "stocktaking"},
		{"events", "events?type=Mailbox", "4 of the last", bounce},
		{"audit", "audit", "commands are listed, the newest first.", "set-schedule"},
		{"components", "components", "No worker hosts Invoice.", "shop-1 joined"},
	}
}

func (s *shop) visit(p *browser.Page, to screen) {
	s.Helper()
	p.Go(s.url + "/ui/" + to.path)
	p.Shows(".say", to.says)
	p.Shows("main", to.shows)
}
