//go:build packages

package endings

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/database"
)

// Input is that of an order. The package comment explains it.
type Input struct {
	Place      string `json:"place"`
	Catches    bool   `json:"catches"`
	Attempts   int    `json:"attempts"`
	NoUndo     bool   `json:"no_undo"`
	KeyLife    int    `json:"key_life"`
	First      int    `json:"first"`
	AtMostOnce bool   `json:"at_most_once"`
}

const (
	orders  = pawl.Workflow[Input, string]("order")
	release = pawl.UndoFunc[string, string]("release")
	refund  = pawl.UndoFunc[string, string]("refund")
)

var errDeclined, errSelected = errors.New("declined"), errors.New("selected")

type executor interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// withoutKey marks the context of a request that has no idempotency key.
type withoutKey struct{}

func post(ctx context.Context, verb, order string) (string, error) {
	key := ""
	if ctx.Value(withoutKey{}) == nil {
		key = pawl.StepID(ctx)
	}
	request, _ := http.NewRequestWithContext(ctx, http.MethodPost, fmt.Sprintf("%s/%s?order=%s&key=%s", os.Getenv("BANK"), verb, order, key), nil)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	return string(answer), err
}

func charge[Tx executor](ctx context.Context, tx Tx, order string) (string, error) {
	ending, err := post(ctx, "charge", order)
	switch kind, detail, _ := strings.Cut(ending, " "); kind {
	case "declined":
		err = errDeclined
	case "stored":
		err = pawl.HoldsForKey(errDeclined)
	case "hang":
		<-ctx.Done()
	case "bug":
		panic("a bug")
	case "network":
		return post(ctx, "drop", order)
	case "time-out":
		ctx, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
		defer cancel()
		return post(ctx, "hang", order)
	case "wait":
		err = pawl.RetryAfter(errors.New("busy"), time.Millisecond)
	case "not-done":
		seconds, _ := strconv.Atoi(detail)
		err = pawl.NotDone(pawl.RetryAfter(errors.New("the bank answers 429"), time.Duration(seconds)*time.Second))
	case "selected":
		err = errSelected
	case "unknown":
		err = errors.New("the bank answers 503")
	case "misuse":
		return pawl.Act(ctx, "inner", func(context.Context) (string, error) { return "", nil })
	case "sql":
		_, err = tx.ExecContext(ctx, "SELECT fail($1)", detail)
	}
	return ending, err
}

// pools has the connections for each place.
type pools map[string]*sql.DB

func (p pools) pay(ctx context.Context, in Input) (string, error) {
	policy := pawl.Backoff{Attempts: in.Attempts, First: time.Duration(in.First) * time.Millisecond, KeyLife: time.Duration(in.KeyLife) * time.Millisecond}
	if in.Place == "blocking" {
		policy.Timeout = 20 * time.Millisecond
	}
	options := []pawl.ActOption{policy.On(func(err error) bool { return errors.Is(err, errSelected) })}
	if !in.NoUndo {
		options = append(options, refund.Undo())
	}
	if in.AtMostOnce {
		options = append(options, pawl.AtMostOnce)
	}
	if in.Place == "receipt" {
		r, err := pawl.ActOn(ctx, "charge", p.chargeForReceipt, pawl.Self(ctx, orders).ID, policy)
		return r.ID, err
	}
	if in.Place == "transact" || in.Place == "locked out" {
		return database.TransactOn(ctx, database.New(p[in.Place]), "charge", charge, pawl.Self(ctx, orders).ID, options...)
	}
	plain := func(ctx context.Context, order string) (string, error) {
		if in.Place == "blocking" {
			ctx = context.WithoutCancel(ctx)
		}
		if in.Place == "keyless" {
			ctx = context.WithValue(ctx, withoutKey{}, true)
		}
		return charge(ctx, p["action"], order)
	}
	return pawl.ActOn(ctx, "charge", plain, pawl.Self(ctx, orders).ID, options...)
}

type Receipt struct {
	ID    string `json:"id"`
	Cents int    `json:"cents"`
}

func (p pools) chargeForReceipt(ctx context.Context, order string) (Receipt, error) {
	id, err := charge(ctx, p["action"], order)
	return Receipt{id, 99}, err
}

func (p pools) order(ctx context.Context, in Input) (string, error) {
	reserve := func(ctx context.Context, order string) (string, error) { return post(ctx, "reserve", order) }
	if _, err := pawl.ActOn(ctx, "reserve", reserve, pawl.Self(ctx, orders).ID, release.Undo()); err != nil {
		return "", err
	}
	switch receipt, err := p.pay(ctx, in); {
	case err == nil:
		return receipt, nil
	case !in.Catches:
		return "", fmt.Errorf("pay: %w", err)
	case errors.Is(err, errDeclined):
		return "refused", nil
	case pawl.OutcomeUnknown(err):
		return "in doubt", nil
	}
	return "failed", nil
}

// play is the player in Go.
func play([]string) error {
	ctx := context.Background()
	pool, poolErr := sql.Open("pgx", os.Getenv("DATABASE"))
	lockedOut, lockedErr := sql.Open("pgx", os.Getenv("LOCKED_OUT"))
	app, err := pawl.Open(ctx, os.Getenv("PAWL_ENGINE"), pawl.Config{App: "main"})
	if err = errors.Join(poolErr, lockedErr, err); err != nil {
		return err
	}
	pawl.DefaultPolicy(app, pawl.Backoff{Max: 2 * time.Millisecond, Timeout: 5 * time.Second})
	pawl.RegisterError("Declined", errDeclined)
	pawl.RegisterWorkflow(app, orders, pools{"action": pool, "transact": pool, "locked out": lockedOut}.order)
	for _, verb := range []pawl.UndoFunc[string, string]{release, refund} {
		pawl.RegisterUndo(app, verb, func(ctx context.Context, order, _ string, _ *string) error {
			_, err := post(ctx, string(verb), order)
			return err
		})
	}
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, "the player is ready")
	<-app.Fenced()
	return pawl.ErrFenced
}
