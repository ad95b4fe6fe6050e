package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// wantRunPages follows the cursors, and compares id, input, the length of the result, and whether there is an error.
func wantRunPages(w *pawltest.World, q pawl.Query, want string) {
	w.Helper()
	var pages [][]string
	for pages == nil || q.Cursor != "" {
		page, err := aFlow.Page(w.Context(), q)
		wantNoError(w, err)
		var runs []string
		for _, r := range page.Runs {
			runs = append(runs, fmt.Sprintf("%s:%d>%d,%v%s", r.ID, r.Input, len(r.Result), r.Err != nil, r.Unreadable))
		}
		pages, q.Cursor = append(pages, runs), page.Next
	}
	if got := fmt.Sprint(pages); got != want {
		w.Errorf("%+v gives %s, want %s", q, got, want)
	}
}

// endRuns starts a run every two hours, which ends after one hour with a result of a size, or is parked if that is negative.
func endRuns(w *pawltest.World, sizes ...int) {
	hostFlow(w, new(flowCode(func(ctx context.Context, size int) (string, error) {
		if err := pawl.Sleep(ctx, "nap", time.Hour); err != nil || size < 0 {
			return "", errors.Join(err, errors.New("sold out"))
		}
		return strings.Repeat("x", size), nil
	})))
	for i, size := range sizes {
		aFlow.Start(pawl.WithLabel(w.Context(), "customer", "ann"), strconv.Itoa(i), size)
		w.Advance(2 * time.Hour)
	}
}

func TestPagesOfRuns(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		border := time.Now().Add(4*time.Hour + 30*time.Minute) //nolint:forbidigo // a virtual time, at which the third run is open
		endRuns(w, 1, -1, 3, 4)
		for _, label := range []string{"", "customer=ann"} {
			wantRunPages(w, pawl.Query{Label: label, Limit: 2, Values: true}, "[[3:4>4,false 2:3>3,false] [1:-1>0,true 0:1>1,false]]")
			wantRunPages(w, pawl.Query{Label: label, Since: border, By: pawl.ByCreated}, "[[3:0>0,false]]")
			wantRunPages(w, pawl.Query{Label: label, Until: border, By: pawl.ByEnded}, "[[0:0>0,false]]")
			wantRunPages(w, pawl.Query{Label: label, Status: pawl.StatusParked}, "[[1:0>0,false]]")
			wantRunPages(w, pawl.Query{Label: label, Cursor: "18446744073709551615.4294967295"}, "[[]]")
		}
		page, err := pawl.Workflow[[]int, string](aFlow).Page(w.Context(), pawl.Query{ID: "2", Values: true})
		wantNoError(w, err)
		if r := page.Runs[0]; r.Result != "xxx" || !strings.Contains(r.Unreadable, "decode input") || r.Labels["customer"] != "ann" {
			w.Errorf("with another type of input the run is %+v", r)
		}
		for _, q := range []pawl.Query{{Cursor: "next"}, {By: "changed"}, {Limit: -1}, {Limit: 10_001}} {
			if _, err := aFlow.Page(w.Context(), q); !errors.Is(err, pawl.ErrBadPayload) {
				w.Errorf("%+v: %v", q, err)
			}
		}
	})
}

func TestPagesOfRunsAreBoundedByBytes(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		endRuns(w, 1, 2200000, 2200000)
		wantRunPages(w, pawl.Query{Values: true}, "[[2:2200000>2200000,false 1:2200000>2200000,false] [0:1>1,false]]")
		wantRunPages(w, pawl.Query{}, "[[2:0>0,false 1:0>0,false 0:0>0,false]]")
	})
}
