package gosdk

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// hiddenCents encodes an unexported field, which the copies of an input share.
type hiddenCents struct{ cents []int }

func (h hiddenCents) MarshalJSON() ([]byte, error)  { return json.Marshal(h.cents) }
func (h *hiddenCents) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &h.cents) }

func TestAKeyIsNotSentWithAnInputThatTheActionHasChanged(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			ctx, cancel := context.WithTimeout(ctx, 24*time.Hour) // it keeps the run in memory, where no replay renews the input
			defer cancel()
			return pawl.ActOn(ctx, "pay", func(_ context.Context, in hiddenCents) (string, error) {
				if in.cents[0] -= 30; o.sees(in.cents[0]) == 1 {
					return "", errors.New("status 503")
				}
				return "paid", nil
			}, hiddenCents{[]int{1000}})
		})
		wantEnd(w, run, pawl.StatusParked)
		o.want(w, "970")
		wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "paid")
		o.want(w, "970", "970")
	})
}
