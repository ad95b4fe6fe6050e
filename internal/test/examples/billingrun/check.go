package billingrun

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"strings"

	"github.com/pawl-go/pawl/examples/billing"
)

// underWay is the number of invoices that one failure may repeat.
const underWay = 64

// Report holds the counts of Check.
type Report struct{ Orders, Invoices, Repeated int }

// order returns the order with an id, which is the same in each run.
func order(id int) billing.Order {
	items, r := []string{"book", "lamp", "desk", "chair", "clock"}, rand.New(rand.NewPCG(uint64(id), 0))
	return billing.Order{ID: id, Item: items[r.IntN(len(items))], Count: 1 + r.IntN(5)}
}

// filled returns the ids of those among the first n orders that the stock can fill.
func filled(n int) (ids []int) {
	taken := map[string]int{}
	for id := 1; id <= n; id++ {
		if o := order(id); taken[o.Item]+o.Count <= billing.PerItem {
			taken[o.Item] += o.Count
			ids = append(ids, id)
		}
	}
	return ids
}

// Check compares the mails that the customers have received with the orders. All orders must have been processed.
func (s *Shop) Check(ctx context.Context) (Report, error) {
	_, orders, err := s.placed(ctx)
	if err != nil {
		return Report{}, err
	}
	r, err := s.mailed(orders)
	if want := len(filled(orders)); err == nil && r.Invoices != want {
		err = fmt.Errorf("%d orders have %d invoices, want %d", orders, r.Invoices, want)
	}
	return r, err
}

// mailed checks the mails so far.
func (s *Shop) mailed(orders int) (Report, error) {
	mails, err := os.ReadFile(s.customers())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Report{}, err
	}
	return judge(string(mails), orders)
}

// judge requires the right invoice for each order, in order, and few repetitions in a row.
func judge(mails string, orders int) (Report, error) {
	r, want, inARow := Report{Orders: orders}, filled(orders), 0
	for line := range strings.Lines(mails[:strings.LastIndex(mails, "\n")+1]) {
		var number, id int
		if _, err := fmt.Sscanf(line, "invoice %d for order %d", &number, &id); err != nil {
			return r, fmt.Errorf("read the mail %q: %w", line, err)
		}
		switch {
		case number > r.Invoices+1:
			return r, fmt.Errorf("invoice %d follows invoice %d", number, r.Invoices)
		case number < 1 || number > len(want) || id != want[number-1]:
			return r, fmt.Errorf("invoice %d is for the wrong order, %d", number, id)
		case number > r.Invoices:
			r.Invoices, inARow = number, 0
		default:
			r.Repeated++
			if inARow++; inARow > underWay {
				return r, fmt.Errorf("more than %d invoices in a row are repeated, up to invoice %d", underWay, number)
			}
		}
	}
	return r, nil
}
