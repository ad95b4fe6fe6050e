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

// TestPictures takes each screen in four looks, and the pictures of the docs (make pictures).
func TestPictures(t *testing.T) {
	if *pictures == "" {
		t.Skip("needs -pictures DIRECTORY")
	}
	s := embedded(t)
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
	picture(p, "console-waits")
	picturesOfOrders(t, p)
}

func picturesOfOrders(t *testing.T, p *browser.Page) {
	s, _ := badDayOfOrders(t, *traffic)
	p.Size(1280, 640)
	s.visit(p, screen{says: "keep failing", shows: "open question"})
	work(300)
	picture(p, "console-overview")
	s.do("POST", "invocations:cancel", `{"filter": {"type": "Order", "id": "17"}, "reason": "the customer has called"}`)
	p.Size(1280, 880)
	s.visit(p, screen{path: "actors/Order/17", says: "is idle", shows: "action refund"})
	picture(p, "console-story")
}
