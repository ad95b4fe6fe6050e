package manual

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: statuses

var ErrRejected = errors.New("rejected")

func init() { pawl.RegisterError("shop.rejected", ErrRejected) }

func checkStatus(status int, retryAfter string) error {
	if status/100 == 2 {
		return nil
	}
	err := fmt.Errorf("status %d from the partner", status)
	switch status {
	case 402:
		return pawl.HoldsForKey(ErrDeclined)
	case 400, 422:
		return fmt.Errorf("%w: %w", ErrRejected, err)
	case 401, 403, 429:
		seconds, _ := strconv.Atoi(retryAfter) // 0 unless it is a number
		return pawl.NotDone(pawl.RetryAfter(err, time.Duration(min(seconds, 3600))*time.Second))
	}
	return err // such as 409 or 503: it may have happened
}

// snippet: not-done

func sendPost(ctx context.Context, text string) (string, error) {
	switch status, err := network.Post(ctx, text); {
	case err != nil:
		return "", err // the request may have taken effect
	case status == 401 || status == 429:
		return "", pawl.NotDone(fmt.Errorf("status %d", status)) // certainly no effect: Pawl retries
	case status == 400:
		return "", ErrRejected // a declared error: no retry
	case status != 200:
		return "", fmt.Errorf("status %d", status) // the request may have taken effect
	}
	return "posted", nil
}

// end of snippet

const (
	Share  pawl.Workflow[string, string] = "share"
	Notify pawl.Workflow[string, string] = "notify"
)

// scriptedNetwork has the statuses of the next requests.
type scriptedNetwork []int

var network scriptedNetwork

func (n *scriptedNetwork) Post(context.Context, string) (status int, _ error) {
	status, *n = (*n)[0], (*n)[1:]
	return status, nil
}

// notify has the policy of the tutorials' mail.
func notify(ctx context.Context, retryAfter string) (string, error) {
	began := pawl.Now(ctx)
	_, err := pawl.Act(ctx, "mail", func(ctx context.Context) (pawl.None, error) {
		return pawl.None{}, checkStatus(must(network.Post(ctx, "")), retryAfter)
	}, pawl.Backoff{Attempts: 8, First: time.Minute, Max: time.Hour})
	switch {
	case pawl.OutcomeUnknown(err):
		return "in doubt", nil
	case errors.Is(err, ErrDeclined):
		return "declined", nil
	case errors.Is(err, ErrRejected):
		return "rejected", nil
	case pawl.Now(ctx).Sub(began) >= time.Hour:
		return "sent after an hour or more", err
	}
	return "sent", err
}

func (s stage) tries() {
	answer := func(ctx context.Context, w pawl.Workflow[string, string], input string, statuses ...int) {
		network = statuses
		name := fmt.Sprint(statuses)
		say(name[1:len(name)-1]+":", must(w.Start(ctx, name, input).Wait(ctx)))
	}
	s.play("statuses", hosting(Notify, notify), func(ctx context.Context, _ *pawltest.World) {
		for _, statuses := range [][]int{{201}, {400}, {401, 403, 429, 422}, {409, 400}, {500, 400}, {503, 402}, {409, 503, 200}} {
			answer(ctx, Notify, "", statuses...)
		}
		answer(ctx, Notify, "Fri, 31 Dec 1999 23:59:59 GMT", 429, 204)
		answer(ctx, Notify, "3600", 429, 200)
		answer(ctx, Notify, "1", 429, 429, 429, 429, 429, 429, 429, 200)
	})
	share := func(ctx context.Context, text string) (string, error) {
		return pawl.ActOn(ctx, "post", sendPost, text, pawl.AtMostOnce)
	}
	s.play("not done", hosting(Share, share), func(ctx context.Context, _ *pawltest.World) {
		answer(ctx, Share, "Hello", 401, 429, 200)
	})
}
