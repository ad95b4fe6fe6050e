package orders

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl"
)

// row is the status of an order in the books.
type row struct{ Order, Status string }

// mark writes a row, and returns its customer.
func (s *Shop) mark(ctx context.Context, r row) (string, error) {
	return s.Books.Mark(ctx, r.Order, r.Status)
}

// accept returns false for an order that is withdrawn. That is a result and not a declared error, because the
// workflow has to recognize it: after a crash, a declared error would reach the workflow as an error in doubt.
func (s *Shop) accept(ctx context.Context, order string) (bool, error) {
	_, err := s.Books.Mark(ctx, order, "accepted")
	if errors.Is(err, pawl.ErrCanceled) {
		return false, nil
	}
	return err == nil, err
}

func (s *Shop) screen(ctx context.Context, c Charge) (string, error) {
	return s.Partners.Post(ctx, "/screenings", pawl.StepID(ctx), c)
}

func (s *Shop) charge(ctx context.Context, c Charge) (string, error) {
	return s.Partners.Post(ctx, "/charges", pawl.StepID(ctx), c)
}

// refundRequest names a charge by its idempotency key, since a charge in doubt has no receipt.
type refundRequest struct{ Order, ChargeKey string }

func (s *Shop) refund(ctx context.Context, r refundRequest) (string, error) {
	return s.Partners.Post(ctx, "/refunds", r.ChargeKey, Charge{Order: r.Order})
}

func (s *Shop) mail(ctx context.Context, m Mail) (string, error) {
	return s.Partners.Post(ctx, "/mails", pawl.StepID(ctx), m)
}

// approvalRequest has the id of the wait for the approval, and not its link. The link has the URL of a replica,
// and the input of an action must be the same when another replica replays the run.
type approvalRequest struct{ Order, Question string }

func (s *Shop) mailManager(ctx context.Context, r approvalRequest) (string, error) {
	return s.mail(ctx, Mail{r.Order, "manager", pawl.AnswerLink(s.URL+"/answers", r.Question, Decision{OK: true})})
}
