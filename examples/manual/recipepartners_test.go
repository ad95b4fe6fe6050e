//nolint:forbidigo // the time of an exploration is virtual
package manual

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// outsideWorld is the state of the services that the recipes call.
type outsideWorld struct {
	effects      []string
	keys         map[string]bool
	statuses     []int // of the next requests; then 200
	copying      *int  // the running copies of the live process: a goroutine outlasts a simulated crash
	overlapped   bool
	refreshToken string // the only token that the provider accepts
}

var (
	outside *outsideWorld
	vault   fakeVault
)

func resetOutside() {
	outside, vault = &outsideWorld{keys: map[string]bool{}}, fakeVault{}
}

func nextStatus() (status int) {
	if len(outside.statuses) == 0 {
		return 200
	}
	status, outside.statuses = outside.statuses[0], outside.statuses[1:]
	return status
}

// nextError declares an outage as temporary, since a test ends after ten undeclared errors.
func nextError() error {
	status := nextStatus()
	if status == 503 {
		return pawl.Retry(checkStatus(status, ""))
	}
	return checkStatus(status, "")
}

// withKeys returns an action that has its effect once for each idempotency key.
func withKeys(verb string) func(context.Context, string) (string, error) {
	return func(ctx context.Context, in string) (string, error) {
		if key := pawl.StepID(ctx); !outside.keys[key] {
			outside.keys[key], outside.effects = true, append(outside.effects, verb+" "+in)
		}
		return "sent", nil
	}
}

// withoutKeys returns an action that has its effect in each attempt, even if the status is 503.
func withoutKeys(verb string) func(context.Context, string) (string, error) {
	return func(_ context.Context, in string) (string, error) {
		status := nextStatus()
		if status/100 != 4 {
			outside.effects = append(outside.effects, verb+" "+in)
		}
		return "sent", checkStatus(status, "60")
	}
}

var (
	shipTo         = withKeys("ship to")
	askToLogIn     = withKeys("ask to log in:")
	mailTranscript = withKeys("mail")
	postText       = withoutKeys("post")
	sendByPrimary  = withoutKeys("primary")
	sendByFallback = withoutKeys("fallback")
)

func mail(ctx context.Context, lines []string) (string, error) {
	return withKeys("mail")(ctx, strings.Join(lines, ", "))
}

func runModel(_ context.Context, audio string) (string, error) { return "words of " + audio, nil }

// copyChanges takes five minutes, and ten seconds to stop unless its process has died.
func copyChanges(ctx context.Context, account string) (pawl.None, error) {
	if err := nextError(); err != nil {
		return pawl.None{}, err
	}
	copying := outside.copying
	outside.effects, outside.overlapped = append(outside.effects, "copy "+account), outside.overlapped || *copying > 0
	*copying++
	defer func() { *copying-- }()
	select {
	case <-time.After(5 * time.Minute):
	case <-ctx.Done():
		if errors.Is(context.Cause(ctx), pawl.ErrCanceled) {
			time.Sleep(10 * time.Second)
		}
	}
	return pawl.None{}, ctx.Err()
}

type grant struct {
	RefreshToken string
	Lifetime     time.Duration
}

// exchange accepts each refresh token once.
func exchange(ctx context.Context, refreshToken string) (grant, error) {
	if err := nextError(); err != nil {
		return grant{}, err
	} else if refreshToken != outside.refreshToken {
		return grant{}, checkStatus(400, "")
	}
	outside.refreshToken += "+"
	outside.effects = append(outside.effects, "refresh")
	pawltest.MayFail(ctx, "the token is rotated")
	return grant{refreshToken + "+", time.Hour}, nil
}

type fakeVault map[string]grant

func (v fakeVault) Load(_ context.Context, account string) (grant, error) { return v[account], nil }

func (v fakeVault) CompareAndSwap(_ context.Context, account string, old, fresh grant) error {
	if v[account] == old {
		v[account] = fresh
	}
	return nil
}
