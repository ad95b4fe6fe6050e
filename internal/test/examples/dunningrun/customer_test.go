//go:build packages

package dunningrun

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// customer gets one invoice, may pay it, and checks its books.
type customer struct {
	invoice, email, payment string
	cents                   int

	pays  bool
	after int           // the number of mails after which the customer pays; with 0 the webhook comes before the start
	delay time.Duration // from that mail to the payment
	twice bool          // the bank repeats its webhook
}

func newCustomer(n int, random *rand.Rand) *customer {
	return &customer{
		invoice: fmt.Sprint("invoice-", n), email: fmt.Sprintf("c%d@example.org", n), payment: fmt.Sprint("payment-", n), cents: 1000 + n,
		pays: n%7 != 6, after: n % 7, delay: time.Duration(random.Int64N(int64(term))), twice: n%3 == 0,
	}
}

func (c *customer) live(ctx context.Context, o *office) {
	path, body := "/invoices/"+c.invoice, fmt.Sprintf(`{"customer":%q,"cents":%d,"term":%q}`, c.email, c.cents, term)
	if c.after > 0 {
		o.put(ctx, path, body)
	}
	mailsWhenPaid := 0
	if c.pays {
		mailsWhenPaid = c.pay(ctx, o)
	}
	outcome := o.put(ctx, path+"?wait", body)
	mails, _ := o.partners.mails(c.invoice)

	// A term may have just ended when the webhook comes. On a busy machine the next one may pass too while the server is
	// down, between the question and its wait. So two terms may expire after a payment, and the last one ends in a write-off.
	const lateTerms = 2
	switch {
	case outcome == "paid" && c.pays && len(mails) <= mailsWhenPaid+lateTerms:
	case outcome == "written off" && len(mails) == 1+reminders && (!c.pays || mailsWhenPaid+lateTerms > len(mails)):
	default:
		o.t.Errorf("%+v has paid after %d mails, has got %d, and the outcome is %q", *c, mailsWhenPaid, len(mails), outcome)
	}
	for i := 1; i < len(mails); i++ {
		if gap := mails[i].at.Sub(mails[i-1].at); gap < term {
			o.t.Errorf("%s: reminder %d comes after %v, and the term is %v", c.invoice, i, gap, term)
		}
	}
	if got, want := o.partners.entries(c.invoice), c.books(len(mails)-1, outcome == "paid"); !slices.Equal(got, want) {
		o.t.Errorf("the books have\n%+v, want\n%+v", got, want)
	}
}

// pay sends the webhook at its time, and returns the number of mails that had come when the server acknowledged it.
func (c *customer) pay(ctx context.Context, o *office) int {
	for mails, changed := o.partners.mails(c.invoice); len(mails) < c.after && ctx.Err() == nil; mails, changed = o.partners.mails(c.invoice) {
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
	if c.after > 0 {
		time.Sleep(c.delay) //nolint:forbidigo // the payment comes at a random time of the term
	}
	webhook := "/invoices/" + c.invoice + "/payments/" + c.payment
	o.put(ctx, webhook, "")
	mails, _ := o.partners.mails(c.invoice)
	if c.twice {
		o.put(ctx, webhook, "")
	}
	return len(mails)
}

// books returns the exact books of the invoice after a number of reminders.
func (c *customer) books(reminders int, paid bool) []entry {
	books := []entry{{Path: "/mail", Invoice: c.invoice, To: c.email, Subject: "Invoice"}}
	for n := 1; n <= reminders; n++ {
		books = append(books, entry{Path: "/bank/fees", Invoice: c.invoice, Cents: 500},
			entry{Path: "/mail", Invoice: c.invoice, To: c.email, Subject: fmt.Sprint("Reminder ", n)})
	}
	if paid {
		return append(books, entry{Path: "/bank/payments", Invoice: c.invoice, Payment: c.payment, Cents: c.cents})
	}
	return append(books, entry{Path: "/bank/write-offs", Invoice: c.invoice, Cents: c.cents})
}
