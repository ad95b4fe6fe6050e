//go:build packages

package console_test

import (
	"os"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// The operator only clicks: no id and no name of a step is typed, and no address but the first.
func TestABadReleaseIsFoundAndRepaired(t *testing.T) {
	s, abroad := newStore(t), []string{"bob", "cy", "di"}
	s.badRelease(abroad, []string{"gil"})
	p := s.open("")
	p.Shows(".say", "3 runs are parked. 3 runs have failed.")
	p.Shows(".cause", "order runs have failed at ship")
	p.Shows(".cause", "started by v42")
	p.Click("td a", "order")
	p.Shows(".places", "reserve action")
	p.Click(".places td a", "3")
	p.Shows(".say", "3 runs of order have failed at ship.")
	p.Click("tbody a.row", "order/cy")
	p.Shows(".say", "order/cy has failed at ship. reserve and charge are undone.")
	p.Shows(".run-steps .here", "stopped here")
	p.Shows(".run-steps .undone", "charge")

	s.deploy("v43")
	p.Click("h1 a", "order")
	p.Click(".cause button", "Redo from ship")
	p.Shows("dialog", "and 2 more: from reserve, since the failure of the run has undone this step")
	p.Shows("dialog .plum", "The action confirm has happened, and needs your choice")
	picture(p, "redo-undecided")
	p.Click(`dialog button[aria-label="Keep: confirm"]`, "")
	p.Shows("dialog", "The action confirm keeps its result.")
	p.Click("dialog button", "Redo 3 runs")
	p.Shows(".notice", "Redid 3 runs.")
	p.Shows(".say", "No run is parked or failing. 5 runs are open.") // v43 has continued the parked order

	s.settle("type=order&at=delivered", 5)
	for _, customer := range append(abroad, "gil", "ann") {
		if charges, mails, parcels := s.count("charge", customer), s.count("mail", customer), s.count("ship", customer); charges != 1 || mails != 1 || parcels != 1 {
			t.Errorf("%s has %d charges, %d mails and %d parcels", customer, charges, mails, parcels)
		}
	}
	s.until("invocations:count?only=reports", `"total":0`)
}

func TestADifferenceAndItsReport(t *testing.T) {
	s := newStore(t)
	s.badRelease([]string{"bob"}, nil)
	p := s.open("runs/booking/room-12")
	p.Shows(".difference > div:first-of-type mark", `"cents": 120`)
	p.Shows(".difference > div:last-of-type mark", `"cents": 12000`)
	p.Shows(".run-steps .here", "deposit action differs")

	p.Go(s.url + "/ui/runs/rental/van-3")
	p.Click(".top button", "Resume")
	p.Shows("dialog", "Recorded steps are not repeated.")
	picture(p, "resume")
	p.Wait(`document.querySelector("dialog select").value = "recorded"`)
	p.Click("dialog button", "Resume")
	p.Shows(".say", "rental/van-3 is done")
	p.Shows(".banner", `The action "insure" took effect`)
	s.do("POST", "actors/order/bob/offers/delivered", "true")
	p.Shows("nav a", "Reports 2")
	p.Shows("nav a", "Problems 1")

	p.Click("nav a", "Reports")
	p.Click(".cause button", "Mark as handled")
	p.Click("dialog button", "Mark as handled")
	p.Shows(".say", "1 report waits")
	p.Shows(".cause button", "Keep it")
	p.Click(".cause button", "Send the refund")
	p.Click("dialog button", "Send the refund")
	p.Shows(".say", "No report waits.")
	s.until("invocations:count?type=refund&status=done", `"total":2`)
	if n := s.count("charge", "driver"); n != 0 {
		t.Errorf("the driver has %d charges", n)
	}
}

func TestScreensOfWorkflows(t *testing.T) {
	rig.NPM(t, "testdata")
	s := newStore(t)
	axe, err := os.ReadFile("testdata/node_modules/axe-core/axe.min.js")
	s.must(err)
	s.badRelease([]string{"bob"}, []string{"gil"})
	p := s.open("")
	says := func(name string) {
		var text string
		p.Eval(`document.body.innerText`, &text)
		s.mustNotSay(name, text)
	}
	for _, to := range s.screens() {
		s.visit(p, to)
		says(to.name)
		if to.name != "runs-failed" && to.name != "run-parked" && to.name != "run-waiting" { // they have the parts of others
			p.Eval(string(axe), nil)
			accessible(t, p, to.name)
		}
	}
	for path, shows := range map[string]string{
		"overview": "refund", "problems": "booking", "invocations": "order/bob", "events": "order/bob", "waits": "held up", "questions": "delivered",
		"actors/order/bob": "refund", "runs/order/bob?history=1": "undoes charge", "search?q=ann": "invoice/ann",
	} {
		s.visit(p, screen{path: path, shows: shows})
		says(path)
	}
}
