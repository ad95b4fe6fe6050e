//go:build packages

package console_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// Each screen opens by its address without an error or a violation of the content policy, fits the
// window, and has no serious finding of axe-core: light and dark, wide and narrow.
func TestScreens(t *testing.T) {
	rig.NPM(t, "testdata")
	s := embedded(t)
	axe, err := os.ReadFile("testdata/node_modules/axe-core/axe.min.js")
	s.must(err)
	p := s.open("")
	for _, to := range s.badDay() {
		s.visit(p, to)
		p.Eval(string(axe), nil)
		accessible(t, p, to.name)
	}
	p.Click("button", "Drain…")
	p.Shows("dialog", "No other worker hosts")
	accessible(t, p, "dialog")
}

// accessible checks a screen in a narrow and a wide window.
func accessible(t *testing.T, p *browser.Page, name string) {
	for _, look := range []struct {
		scheme string
		width  int
	}{{"dark", 500}, {"light", 1440}} {
		p.Size(look.width, 900)
		other := map[string]string{"dark": "light", "light": "dark"}[look.scheme]
		for scheme, options := range map[string]string{look.scheme: "", other: `runOnly: ["color-contrast"]`} {
			p.Scheme(scheme)
			p.Wait(fmt.Sprintf(`document.documentElement.style.colorScheme === %q && document.documentElement.scrollWidth <= innerWidth`, scheme))
			var found []string
			p.Eval(`axe.run({preload: false, resultTypes: ["violations"], `+options+`}).then(r => r.violations.filter(v => /serious|critical/.test(v.impact))
				.map(v => v.id + " " + v.nodes[0].html + " " + v.nodes[0].failureSummary))`, &found)
			for _, f := range found {
				t.Errorf("%s, %s, %d px: %s", name, scheme, look.width, f)
			}
		}
	}
	p.Size(1440, 900)
}

func TestFindAndHistory(t *testing.T) {
	s := embedded(t)
	for id, text := range map[string]string{"ann": "17", "bo": "17", "cy": "hello"} {
		s.done(s.tell("Mailbox/"+id, "Send", text))
	}
	p := s.open("find")
	p.Click(".tabs a", "Mailbox.last")
	p.Shows(".say", "3 actors have a value in Mailbox.last. For 2 it is 17.")
	p.Click("td a", "17")
	p.Shows(".say", "2 of 3 actors")
	p.Shows("tbody", "Mailbox/bo")
	p.Press("g", "h")
	p.Shows(".say", "3 ended invocations are kept")
	p.Click("td a", "errors")
	p.Shows(".empty", "No invocation matches")
}

type Lot struct {
	seller, title pawl.Value[string]
	ends          pawl.Value[int]
	sold          pawl.Value[bool]
}

func (l *Lot) Offer(ctx context.Context, ends int) (pawl.None, error) {
	l.seller.Set(ctx, "ann")
	l.title.Set(ctx, "title of "+pawl.Self(ctx, l).ID)
	l.ends.Set(ctx, ends)
	l.sold.Set(ctx, ends == 0)
	return pawl.None{}, nil
}

func TestFindWithSeveralFields(t *testing.T) {
	s := embedded(t, func(app *pawl.App) { pawl.Register[Lot](app, pawl.Index("seller", "ends").Where("sold", false)) })
	for id, ends := range map[string]int{"vase": 2, "lamp": 1, "desk": 0} {
		s.done(s.tell("Lot/"+id, "Offer", ends))
	}
	p := s.open("find")
	p.Click(".tabs a", "Lot.seller,ends where sold=false")
	p.Click("td a", "ann")
	p.Shows(".say", "2 of 2 actors with Lot.seller,ends where sold=false match seller=ann.")
	p.Shows("tbody tr:first-child", "Lot/lamp")
	p.Click("a", "Highest first")
	p.Shows("tbody tr:first-child", "Lot/vase")
	p.Fill("#filter", "value:..2 fields:title")
	p.Press("Enter")
	p.Shows("tbody tr:first-child", "title of lamp")
}

func TestEmptyScreens(t *testing.T) {
	p := embedded(t).open("")
	p.Shows(".say", "Nothing is failing, parked or held up.")
	for key, says := range map[string]string{
		"w": "Every call goes straight through", "p": "parked calls appear here", "i": "No invocation matches",
		"q": "other awaited events appear here", "a": "No actor matches", "s": "delayed tells wait here", "o": "No call has ended",
	} {
		p.Press("g", key)
		p.Shows(".empty", says)
	}
}

// A stuck call is named, and disappears, with the next poll. The test counts polls and
// checks their period, since a busy machine stretches seconds; TestSpeedOfThePage measures these.
func TestStuckCallIsNamed(t *testing.T) {
	s := embedded(t)
	p := s.open("waits")
	p.Shows(".say", "No call is held up.")
	p.Eval(`const send = fetch, later = setTimeout
		window.period = Infinity
		setTimeout = (f, ms) => (f.name === "ask" && (period = Math.min(period, ms)), later(f, ms))
		fetch = (url, how) => (url.endsWith("/waits") && !document.querySelector(".say").innerText.includes(window.wanted) && window.polls++, send(url, how))`, nil)
	soon := func(says string) {
		p.Eval(fmt.Sprintf(`window.polls = 0, window.wanted = %q`, says), nil)
		p.Shows(".say", says)
		var polls int
		if p.Eval(`polls`, &polls); polls > 1 {
			t.Errorf("%q took %d polls", says, polls)
		}
	}
	s.set("Bank/nordic", "outage", outage)
	s.checkouts(0, 2)
	s.until("waits", `"waiting":7,`)
	soon("Bank/nordic holds up 7 calls. No other call waits.")
	p.Shows(".band", outage)

	s.until("waits", `"waiting":7}`) // a picture is kept
	s.set("Bank/nordic", "outage", "")
	s.until("invocations:count?type=Cart", `"done":2`)
	soon("No call is held up.")
	p.Wait(`period <= 1500`)

	for _, m := range get[report.Waits](s, "waits").Past {
		if m.Waiting == 7 {
			s.visit(p, screen{path: "waits?at=" + m.At.UTC().Format(time.RFC3339Nano), says: ": Bank/nordic holds up 7 calls."})
			break
		}
	}
	p.Click("a", "Back to now")
	p.Shows(".say", "No call is held up.")
	p.Eval(`document.querySelector("[type=range]").focus()`, nil)
	p.Press("ArrowLeft")
	p.Shows(".say", "At ")
}

func TestMarksEqualCounts(t *testing.T) {
	s := embedded(t)
	p := s.open("waits")
	s.do("POST", "actors/Bank/nordic/pause", "")
	guests, waiting := 0, 0
	for _, c := range []struct{ calls, guests, scale int }{{5, 1, 1}, {50, 10, 1}, {5000, 1240, 1}, {20000, 4990, 10}} {
		s.checkouts(guests, c.guests)
		for range c.calls - waiting - 4*(c.guests-guests) {
			s.tell("Cart/guest0", "Checkout", Purchase{})
		}
		guests, waiting = c.guests, c.calls
		s.until("components", fmt.Sprintf(`"in_flow":%d,`, c.calls))
		p.Wait(fmt.Sprintf(`document.querySelector(".say").innerText.replace(",", "").includes("holds up %d calls")`, c.calls))
		p.Shows(".picture svg", "Cart.Checkout")
		var got struct{ Marks, Places, Scale int }
		p.Eval(`{
			const marks = [...document.querySelectorAll(".marks")].flatMap(path => [...path.getAttribute("d").matchAll(/M([\d.]+) ([\d.]+)/g)]
				.map(([, x, y]) => [path.getCTM().e + +x, path.getCTM().f + +y].join()));
			({marks: marks.length, places: new Set(marks).size, scale: +document.querySelector(".legend").dataset.calls})
		}`, &got)
		if got.Scale != c.scale || got.Marks*got.Scale != c.calls || got.Places != got.Marks {
			t.Errorf("%d calls wait, and the picture has %+v", c.calls, got)
		}
		picture(p, fmt.Sprint("marks-", c.calls))
	}
	p.Shows(".legend", "a mark is 10 calls")
}

func TestWaterfallFolds(t *testing.T) {
	s := embedded(t)
	p := s.open("invocations/" + s.done(s.tell("Stock/all", "Recount", 450)))
	p.Shows(".waterfall", "Reserve × 450")

	s.do("POST", "actors/Carrier/northwind/pause", "")
	p.Go(s.url + "/ui/invocations/" + s.tell("Cart/jun", "Checkout", Purchase{"sidamo", 500, "acme", false}))
	p.Shows(".say", "of it queued for Carrier/northwind.")
	p.Shows(".fold", "s")
	p.Click(".waterfall a", "then Send")
	p.Shows(".side pre", `"jun"`)
	s.do("POST", "actors/Carrier/northwind/unpause", "")
	p.Shows(".side pre", "NW-00001")
	p.Shows(".say", "took")
	picture(p, "folded")
}

func TestHostileTextStaysText(t *testing.T) {
	const evil = `<img src=x onerror=alert(1)>/?#%"'&`
	s, id := embedded(t), v1.Segment(evil)
	sent := s.done(s.tell("Mailbox/"+id, "Send", evil))
	s.set("Mailbox/"+id, id, evil)
	s.do("PUT", "actors/Mailbox/"+id+"/reminders/"+id, fmt.Sprintf(`{"method": "Send", "input": %q, "every": "1h"}`, evil))
	s.tell("Order/1", "Refund", evil)
	s.park(id, evil, 1)
	s.set("Bank/"+id, "outage", evil)
	s.tell("Cart/"+id, "Checkout", Purchase{Bank: evil})
	s.tell(id+"/"+id, id, evil)
	s.until("waits", `"state":"retrying"`)
	p := s.open("")
	for _, path := range []string{"", "waits", "problems", "invocations", "invocations/" + sent, "questions", "schedules", "events", "components", "actors?type=Mailbox"} {
		s.visit(p, screen{path: path, shows: evil})
		p.Wait(`!document.querySelector("main img")`)
	}
	p.Click("td a", evil)
	p.Shows(".say", evil+" has 1 parked call.")
	p.Shows(".state", evil)
	p.Wait(`!document.querySelector("main img")`)
}

func TestServerKilledAndBack(t *testing.T) {
	s := served(t, false)
	p := s.open("waits")
	p.Shows(".say", "No call is held up.")
	p.Eval(`window.sameDocument = true`, nil)
	s.server.Kill()
	p.Shows("nav", "no answer; trying again")
	p.Shows(".offline", "not up to date")
	s.serve()
	s.tell("Invoice/17", "Settle", nil)
	p.Shows(".say", "Invoice has no host, and holds up 1 call.")
	p.Shows("nav", "live")
	p.Wait(`window.sameDocument && !document.querySelector(".offline")`)
}

// The answers to other polls do not hide that the poll of a screen has none.
func TestOnePollWithoutAnswer(t *testing.T) {
	p := embedded(t).open("waits")
	p.Shows(".say", "No call is held up.")
	p.Eval(`const send = fetch, mended = new Promise(done => (window.mend = done))
		window.others = 0
		fetch = (url, how) => {
			if (url.endsWith("/limits") && window.broken) others++
			if (!url.endsWith("/waits")) return send(url, how)
			if (window.broken) return mended.then(() => send(url, how))
			window.broken = true
			return Promise.reject(new TypeError("no answer"))
		}`, nil)
	p.Wait(`others >= 2`) // so the first of them has had its answer
	p.Shows(".offline", "not up to date")
	p.Eval(`mend()`, nil)
	p.Shows("nav", "live")
}

func TestTheLinkOfAServerLogsIn(t *testing.T) {
	s := &shop{T: t}
	server := rig.Start(t, "server", nil, command(t), "serve", "--app", "roastery", "--listen", "127.0.0.1:0", "--data", t.TempDir())
	link := server.Line(" link=")
	s.url, _, _ = strings.Cut(link, "/ui/")
	p := s.open("")
	p.Shows(".say", "This console needs your token.")
	p.Go("about:blank")
	p.Go(link)
	p.Shows("nav", "roastery")
	p.Wait(`location.hash === ""`)
}

// With shards the console says which process keeps each.
func TestShards(t *testing.T) {
	s := &shop{T: t, asOwner: true}
	server := rig.Start(t, "server", nil, command(t), "serve", "--app", "roastery", "--listen", "127.0.0.1:0", "--engine", rig.Postgres(t, "").URL()+"?shards=3")
	s.url = "http://" + server.Line("/ui/ tcp=")
	p := s.open("components")
	p.Shows(".say", "can take over from each leader.")
	p.Shows("h2", "Hosts of shard 2")
	picture(p, "shards")
	p.Wait(`[...document.querySelectorAll("td")].filter(cell => cell.textContent.trim() === "leader").length === 3`)
}

// The console of a host that is not the leader shows the hosts, and the leader's reports.
func TestHosts(t *testing.T) {
	s := &shop{T: t, asOwner: true}
	servers, err := rig.Fleet(t, "hosts").Serve(command(t), "roastery", t.TempDir())
	s.must(err)
	t.Cleanup(func() { servers.Close() })
	leader, err := servers.Leader(t.Context())
	s.must(err)
	s.url = servers.HTTP((leader + 1) % 3)
	p := s.open("components")
	p.Shows(".say", "2 hosts can take over from the leader.")
	p.Shows("td", "none")
	servers.Kill((leader + 2) % 3)
	p.Shows(".say", "1 host is down.")
	picture(p, "hosts")
	p.Eval(`setInterval(async () => window.metrics = await (await fetch("/metrics")).text(), 200)`, nil)
	p.Wait(`metrics.includes("\npawl_hosts_down 1\n") && metrics.includes("\npawl_candidates 1\n")`)
	p.Press("g", "w")
	p.Shows(".say", "No call is held up.")
}
