//go:build packages

package console_test

import (
	"flag"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/browser"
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
	s.picturesOf(p, "", s.badDay())
	for i := range 20 {
		s.checkouts(12+6*i, 18+6*i)
		work(int(traffic.Milliseconds()/60) + 1)
	}
	p.Size(1280, 710)
	s.visit(p, screen{path: "waits", shows: "Wallet.Charge"})
	picture(p, "console-waits")
	picturesOfOrders(t, p)
}

// picturesOf takes each screen in four looks.
func (s *shop) picturesOf(p *browser.Page, prefix string, screens []screen) {
	for _, to := range screens {
		s.visit(p, to)
		for _, width := range []int{420, 1440} {
			for _, scheme := range []string{"dark", "light"} {
				p.Size(width, 900)
				p.Scheme(scheme)
				work(200) // for the plots
				picture(p, fmt.Sprint(prefix, to.name, "-", width, "-", scheme))
			}
		}
	}
}

// TestPicturesOfWorkflows is TestPictures for the screens of workflows.
func TestPicturesOfWorkflows(t *testing.T) {
	if *pictures == "" {
		t.Skip("needs -pictures DIRECTORY")
	}
	s := newStore(t)
	s.pace = 40 * time.Millisecond
	s.badRelease([]string{"bob"}, []string{"gil"})
	p := s.open("")
	p.Size(1280, 560)
	s.visit(p, screen{path: "runs/order/bob", shows: "undoes charge"})
	picture(p, "console-run")
	s.picturesOf(p, "", s.screens())

	s = newStore(t)
	inParallel(1284, func(i int) {
		id := fmt.Sprint("o", i)
		s.order(id, Basket{Cents: 2000 + 5*i, Country: "DE"})
		if i%3 != 0 {
			s.must(pawl.Offer(s.ctx, order.Ref(id), "delivered", true))
		}
	})
	s.settle("type=invoice&status=done", 1284)
	s.badRelease(customers("o2", 212), nil)
	s.deploy("v43")
	for _, id := range customers("o3", 37) {
		s.order(id, Basket{Cents: 3100, Country: "AQ"})
	}
	s.settle("status=retrying", 37)
	p.Size(1280, 724)
	s.visit(p, screen{path: "workflows/order", says: "212 runs have failed", shows: "Where the runs are"})
	picture(p, "console-workflow")
}

func picturesOfOrders(t *testing.T, p *browser.Page) {
	s, _ := badDayOfOrders(t, *traffic)
	p.Size(1280, 640)
	s.visit(p, screen{says: "keep failing", shows: "awaited event"})
	work(300)
	picture(p, "console-overview")
	s.do("POST", "invocations:cancel", `{"filter": {"type": "Order", "id": "17"}, "reason": "the customer has called"}`)
	p.Size(1280, 880)
	s.visit(p, screen{path: "actors/Order/17", says: "is idle", shows: "action refund"})
	picture(p, "console-story")
}
