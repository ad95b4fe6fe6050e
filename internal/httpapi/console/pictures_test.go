//go:build packages

package console_test

import (
	"flag"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/testkit/browser"
)

var (
	pictures = flag.String("pictures", "", "write screenshots into this directory")
	traffic  = flag.Duration("traffic", 30*time.Second, "TestPictures: duration of the traffic before them")
)

// picture takes a screenshot, if they were asked for.
func picture(p *browser.Page, name string) {
	if *pictures != "" {
		p.Screenshot(filepath.Join(*pictures, name+".png"))
	}
}

// TestPictures takes each screen in four looks, and the two pictures of the README (make pictures).
func TestPictures(t *testing.T) {
	if *pictures == "" {
		t.Skip("needs -pictures DIRECTORY")
	}
	s := embedded(t)
	s.set("Bank/acme", "outage", "POST https://api.acme.example/transfers: 502 Bad Gateway")
	retried := s.tell("Cart/hana", "Checkout", Purchase{"yirgacheffe", 500, "acme", false})
	s.until("events:latest?event=retry", `"attempts":2`)
	s.set("Bank/acme", "outage", "")
	for i := range int(*traffic / (3 * time.Second)) {
		for k := range 8 + i%30 {
			s.tell(fmt.Sprint("Cart/customer", k), "Checkout", Purchase{"sidamo", 250, "acme", false})
		}
		work(3000)
	}
	s.until("waits", `"waiting":0,"longest`)
	p := s.open("")
	for _, to := range s.badDay() {
		s.visit(p, to)
		for _, width := range []int{420, 1440} {
			for _, scheme := range []string{"dark", "light"} {
				p.Size(width, 900)
				p.Scheme(scheme)
				work(200) // for the plots
				picture(p, fmt.Sprint(to.name, "-", width, "-", scheme))
			}
		}
	}
	for i := range 20 {
		s.checkouts(12+6*i, 18+6*i)
		work(int(traffic.Milliseconds()/60) + 1)
	}
	p.Size(1280, 710)
	s.visit(p, screen{path: "waits", shows: "Wallet.Charge"})
	picture(p, "readme-waits")
	p.Size(1280, 630)
	s.visit(p, screen{path: "invocations/" + retried})
	p.Click(".waterfall a", "Transfer")
	p.Shows(".side", "Again with")
	p.Eval(`document.activeElement.blur()`, nil)
	picture(p, "readme-waterfall")
}
