package gosdk

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"log/slog"
	"math/big"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// holding is an actor with one field.
type holding[T any] struct{ held T } //nolint:unused // Register reads it

func (*holding[T]) ActorType() string { return "holding" }

func (*holding[T]) Ping(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

// refusalOf returns the error of Start for an actor with a field of type T.
func refusalOf[T any](t *testing.T) error {
	app, err := pawl.Open(t.Context(), engineURL(t.TempDir()), pawl.Config{App: "bank", Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	defer func() { must(t, app.Close()) }()
	pawl.Register[holding[T]](app)
	return app.Start(t.Context())
}

type chainLink struct {
	Name string
	Next *chainLink
}

func TestRegisterRefusesPlainData(t *testing.T) {
	for _, c := range []struct {
		err   error
		field string
	}{
		{refusalOf[int](t), ".held"},
		{refusalOf[[]string](t), ".held"},
		{refusalOf[map[string]any](t), ".held"},
		{refusalOf[time.Time](t), ".held"},
		{refusalOf[*big.Int](t), ".held"},
		{refusalOf[*chainLink](t), ".held"},
		{refusalOf[struct{ a, b int }](t), ".held"},
		{refusalOf[struct {
			sync.Mutex
			sum   pawl.Value[int]
			cents int
		}](t), ".held.cents"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.field+" is not stored") || !strings.Contains(c.err.Error(), "`pawl:\"cache\"`") {
			t.Errorf("%s: %v", c.field, c.err)
		}
	}
}

func TestRegisterAcceptsCachesAndDependencies(t *testing.T) {
	must(t, refusalOf[struct {
		cents  int             `pawl:"cache"`
		prices struct{ n int } `pawl:"cache"`
		cache  pawl.Value[int] `pawl:"cache"`

		_        int
		marker   struct{}
		db       *sql.DB
		client   http.Client
		clients  map[string]*http.Client
		pattern  *regexp.Regexp
		log      *slog.Logger
		out      io.Writer
		anything any
		now      func() time.Time
		done     chan int
		mu       sync.Mutex
		once     sync.Once
		busy     atomic.Bool
	}](t))
}

// piggyBank has a constructor, which sets fee.
type piggyBank struct {
	id       string
	fee      int
	cents    int
	deposits int `pawl:"cache"`
	sum      pawl.Value[int]
}

func (p *piggyBank) Activate(ctx context.Context) error {
	p.id = pawl.Self(ctx, p).ID
	return nil
}

func (p *piggyBank) Deposit(ctx context.Context, cents int) (int, error) {
	p.deposits++
	return p.sum.Update(ctx, func(n int) int { return n + cents - p.fee }), nil
}

func (p *piggyBank) DepositInMemory(ctx context.Context, cents int) (int, error) {
	p.cents += cents
	return p.Deposit(ctx, cents)
}

// Only the methods show whether a field of an actor with a constructor is configuration or state.
func TestMethodMayNotChangePlainData(t *testing.T) {
	for _, fee := range []int{0, 1} {
		_, ctx := open(t, func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *piggyBank { return &piggyBank{fee: fee} }) })
		bank := pawl.Actor[*piggyBank]("p")
		_, err := pawl.Call(ctx, bank, (*piggyBank).DepositInMemory, 500)
		if !errors.Is(err, pawl.ErrBadMethod) || !strings.Contains(err.Error(), "piggyBank.cents") {
			t.Errorf("a deposit in memory gives %v", err)
		}
		if sum, err := pawl.Call(ctx, bank, (*piggyBank).Deposit, 10); sum != 10-fee || err != nil {
			t.Errorf("the sum is %d, %v", sum, err)
		}
	}
}
