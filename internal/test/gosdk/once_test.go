package gosdk

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Shelf has pieces to take.
type Shelf struct{ pieces pawl.Value[int] }

var errEmpty = errors.New("the shelf is empty")

// Put puts pieces on the shelf.
func (s *Shelf) Put(ctx context.Context, n int) (int, error) {
	return s.pieces.Update(ctx, func(x int) int { return x + n }), nil
}

// Take takes a piece, and returns how many are left.
func (s *Shelf) Take(ctx context.Context, _ pawl.None) (int, error) {
	if s.pieces.Get(ctx) == 0 {
		return 0, errEmpty
	}
	return s.pieces.Update(ctx, func(x int) int { return x - 1 }), nil
}

// Buyer takes one piece, however often it has to ask.
type Buyer struct{}

// Buy returns how many pieces are left.
func (*Buyer) Buy(ctx context.Context, _ pawl.None) (int, error) {
	left, err := pawl.Call(ctx, pawl.Actor[*Shelf]("s"), (*Shelf).Take, pawl.None{}, pawl.Once("take"))
	return left, pawl.Retry(err)
}

// A call made once that has failed is made again when its caller asks for another attempt.
func TestRetryOfACallMadeOnce(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[Shelf](app); pawl.Register[Buyer](app) })
		f := pawl.Go(w.Context(), pawl.Actor[*Buyer]("b"), (*Buyer).Buy, pawl.None{})
		w.Advance(time.Second) // for some attempts
		if _, err := pawl.Call(w.Context(), pawl.Actor[*Shelf]("s"), (*Shelf).Put, 3); err != nil {
			w.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(w.Context(), time.Hour)
		defer cancel()
		if left, err := f.Wait(ctx); left != 2 || err != nil {
			w.Errorf("the buyer has left %d, %v", left, err)
		}
	})
}
