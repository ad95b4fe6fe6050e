//go:build packages

package database_test

import (
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/owner"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// relay is a server with data of its own, which relays the outbox of a site.
type relay struct {
	site
	process      *rig.Process
	dir, address string
}

func (s site) relay(app, url string) relay {
	addresses, err := ports.Addresses(1)
	s.must(err)
	r := relay{site: s, dir: s.TempDir(), address: addresses[0]}
	r.process = rig.Start(s, app, nil, rig.Pawl(s), "serve", "--app", app, "--data", r.dir, "--listen", r.address, "--durability=process", "--outbox", url)
	r.process.Line("serving")
	return r
}

// shows waits until a command prints a text.
func (r relay) shows(command, text string) {
	r.Helper()
	r.eventually("pawl "+command+" shows "+text, func() bool {
		out, _ := exec.CommandContext(r.Context(), rig.Pawl(r), command, "--engine", r.dir, "-o", "json").Output() // a finding sets the exit code
		return strings.Contains(string(out), text)
	})
}

// has requires a number of tells, all for one actor.
func (r relay) has(want int, actor string) {
	r.Helper()
	app, err := client.Open(r.dir)
	r.must(err)
	defer app.Close()
	for _, filter := range []client.Filter{{Type: "Writer"}, {Type: "Writer", ID: actor}} {
		got := 0
		for _, err := range app.Invocations(r.Context(), filter, 0) {
			r.must(err)
			got++
		}
		if got != want {
			r.Errorf("%+v selects %d tells, want %d", filter, got, want)
		}
	}
}

func (r relay) metrics() string {
	request, err := http.NewRequestWithContext(r.Context(), http.MethodGet, "http://"+r.address+"/metrics", nil)
	r.must(err)
	response, err := owner.Client(nil).Do(request)
	r.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	r.must(err)
	return string(text)
}

// send inserts 30 rows for an actor, as a sender without a library does.
func (s site) send(owner, actor string) {
	s.exec("BEGIN; SET LOCAL pawl.app = '" + owner + "'; INSERT INTO pawl_outbox (type, id, method) SELECT 'Writer', '" + actor + "', 'note' FROM generate_series(1, 30); COMMIT")
}

const outboxIsEmpty = "NOT EXISTS (TABLE pawl_outbox)"

var relayCases = []testCase{
	{"two applications get their own rows", func(s site) {
		s.send("mail", "m")
		s.send("shop", "s")
		shop := s.relay("shop", s.url)
		shop.shows("problems", "the application mail, which has no relay")
		mail := s.relay("mail", s.url)
		s.until(outboxIsEmpty)
		s.send("", "s")
		mail.shows("problems", "rows without an owner")
		s.exec("UPDATE pawl_outbox SET app = 'shop'")
		s.until(outboxIsEmpty)
		shop.has(60, "s")
		mail.has(30, "m")
	}},
	{"namesakes take no rows", func(s site) {
		first, second := s.relay("main", s.url), s.relay("main", s.url)
		first.shows("problems", "two applications with the name main")
		second.shows("problems", "two applications with the name main")
		s.send("", "a")
		second.process.Kill()
		s.expect("SELECT count(*) FROM pawl_outbox", "30")
		s.exec("UPDATE pawl_outbox_relays SET seen = seen - interval '1 minute', since = since - interval '1 minute'")
		s.until(outboxIsEmpty)
		first.has(30, "a")
	}},
	{"a dead relay is shown until it recovers", func(s site) {
		s.exec("CREATE ROLE relay LOGIN; GRANT SELECT, UPDATE ON pawl_outbox TO relay")
		s.send("", "a")
		r := s.relay("main", strings.Replace(s.url, "postgres://postgres@", "jdbc:postgresql://", 1)+"&user=relay&prepareThreshold=0")
		r.shows("problems", "permission denied")
		r.shows("doctor", "permission denied")
		r.eventually("the metrics show the relay", func() bool { return strings.Contains(r.metrics(), "\npawl_retrying 1\n") })
		s.exec("GRANT DELETE ON pawl_outbox TO relay")
		s.until(outboxIsEmpty)
		r.shows("problems", "grant its role")
		s.exec("GRANT ALL ON pawl_outbox_relays TO relay")
		r.shows("doctor", "reports no problem")
		r.has(30, "a")
	}},
	{"a rejected row is shown", func(s site) {
		s.exec("INSERT INTO pawl_outbox (type, id, method, labels) VALUES ('Writer', 'a', 'note', '1')")
		s.relay("main", s.url).shows("problems", "a row cannot be sent")
	}},
	{"an unknown option is refused at the start", func(s site) {
		server := rig.Start(s, "server", nil, rig.Pawl(s), "serve", "--data", s.data, "--listen=", "--outbox", s.url+"&socketFactory=x")
		if server.Line("socketFactory"); server.Wait() == 0 {
			s.Error("the server ends without an error")
		}
	}},
}

func TestRelays(t *testing.T) {
	t.Parallel()
	server := startPostgres(t)
	for _, c := range relayCases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.test(newDatabase(t, server))
		})
	}
}
