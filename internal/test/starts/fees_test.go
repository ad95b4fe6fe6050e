package starts

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/pawl-go/pawl"
)

// anyFee is the workflow with the input of any release.
const anyFee pawl.Workflow[map[string]string, string] = "fee"

// From v1 to v2 the input gets a currency, and Exclude is renamed.
type (
	feeOfV1 struct{ Account, Does, Exclude string }
	feeOfV2 struct{ Account, Does, Without, Currency string }
)

var errDeclined = errors.New("declined")

func init() { pawl.RegisterError("declined", errDeclined) }

// bank is the world outside.
type bank struct {
	mu       sync.Mutex
	keys     map[string]bool
	accounts map[string]string // all bookings of each account
}

func (b *bank) book(ctx context.Context, account, text string) (string, error) {
	return pawl.ActOn(ctx, "book", func(ctx context.Context, text string) (string, error) {
		b.mu.Lock()
		defer b.mu.Unlock()
		if key := pawl.StepID(ctx); !b.keys[key] {
			b.keys[key] = true
			b.accounts[account] += text
		}
		return text, nil
	}, text)
}

func (b *bank) statement(account string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.accounts[account]
}

func (b *bank) fee(ctx context.Context, f feeOfV2) (string, error) {
	switch f.Does {
	case "nothing":
		return "", nil
	case "hold":
		return pawl.Receive[string](ctx, "leave")
	case "refusal":
		return "", errDeclined
	case "label":
		return b.book(ctx, f.Account, pawl.Label(ctx, "tenant"))
	}
	return b.book(ctx, f.Account, strings.TrimSpace(cmp.Or(f.Currency, "USD")+" "+f.Without))
}

func (b *bank) register(app *pawl.App, release string) {
	pawl.RegisterWorkflow(app, starterOf(release), b.starter)
	if release == "v3" { // a web tier without its workers
		pawl.Register[clerkOfV3](app)
		return
	}
	pawl.RegisterWorkflow(app, order, placeOrder)
	pawl.RegisterWorkflow(app, collector, collect)
	limit := pawl.LimitRuns(pawl.Limit{Name: "fees", Share: "tenant", Each: 1})
	if release == "v2" {
		pawl.RegisterWorkflow(app, pawl.Workflow[feeOfV2, string](anyFee), b.fee, limit)
		pawl.Register[clerkOfV2](app)
		return
	}
	pawl.Register[clerkOfV1](app)
	pawl.RegisterWorkflow(app, pawl.Workflow[feeOfV1, string](anyFee), func(ctx context.Context, f feeOfV1) (string, error) {
		if f.Does == "bug" {
			panic("a bug")
		}
		return b.fee(ctx, feeOfV2{Account: f.Account, Does: f.Does, Without: f.Exclude})
	}, limit)
}
