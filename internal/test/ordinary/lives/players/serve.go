// Package players has the programs that run the lives of package lives as workflows, one for each language. The Go
// files are the player for Go.
//
// The variable LIVES has the URL of the world. A GET returns the code of the player's release. A POST with the text
// "DEED WHAT SUM KEY" makes a request, and the status 402 refuses it. A player also gets the status 503 for requests that were
// carried out. The golden data hold runs of these players, so the names and the inputs of their steps must stay.
package players

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres" // for PAWL_ENGINE
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// keep is the time for which an ended run is kept, so that a failed run in golden data can still be redone.
const keep = 20000 * 24 * time.Hour

// decades is the length of a wait that only the operator ends.
const decades = 20000 * 24 * time.Hour

var errRefused = errors.New("refused")

// Serve is the player for Go. It returns after SIGTERM.
func Serve() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var programs map[string]lives.Code
	text, err := fetch(ctx, http.MethodGet, "")
	if err := errors.Join(err, json.Unmarshal([]byte(text), &programs)); err != nil {
		return err
	}
	app, err := pawl.Open(ctx, os.Getenv("PAWL_ENGINE"), pawl.Config{App: os.Getenv("PAWL_APP")})
	if err != nil {
		return err
	}
	defer app.Close()

	pawl.DefaultPolicy(app, pawl.Backoff{KeyLife: 2 * decades}) // the keys in golden data grow older each day, and the world forgets none
	pawl.RegisterError("refused", errRefused)
	pawl.RegisterFunc(app, func(string) *Desk { return &Desk{} })
	pawl.RegisterFunc(app, func(string) *Wallet { return &Wallet{} })
	pawl.RegisterUndo(app, revoke, func(ctx context.Context, o lives.Order, key string, _ *pawl.None) error {
		_, err := request(ctx, lives.Order{Deed: lives.TakeBack, What: o.What}, key)
		return err
	})
	pawl.RegisterWorkflow(app, life, func(ctx context.Context, leg Leg) ([]string, error) {
		return playLeg(ctx, programs[leg.ID], leg)
	}, pawl.Keep(keep), pawl.FormerStep("*", lives.Renamed+"*"))
	pawl.RegisterWorkflow(app, booth, func(ctx context.Context, leg Leg) ([]string, error) {
		return playLeg(ctx, programs[leg.ID], leg)
	}, pawl.LimitRuns(pawl.Limit{Name: "booths", AtOnce: 1}))
	registerStarted(app)
	registerRefunds(app, programs)
	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println("the player is ready")
	<-ctx.Done()
	return nil
}

func fetch(ctx context.Context, method, body string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, os.Getenv("LIVES"), strings.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusPaymentRequired {
		return "", errRefused
	}
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

// request sends an order to the world, and returns the receipt.
func request(ctx context.Context, o lives.Order, key string) (string, error) {
	return fetch(ctx, http.MethodPost, fmt.Sprintf("%s %s %d %s", o.Deed, o.What, o.Sum, key))
}

// Desk is the actor that has the undos and the checkout.
type Desk struct{}

// TakeBack is the undo of the form lives.UndoMethod.
func (*Desk) TakeBack(ctx context.Context, what string) (pawl.None, error) {
	_, err := request(ctx, lives.Order{Deed: lives.TakeBack, What: what}, pawl.UndoneID(ctx))
	return pawl.None{}, pawl.Retry(err)
}

// Checkout debits a wallet, and is then refused once.
func (*Desk) Checkout(ctx context.Context, what string) (pawl.None, error) {
	if _, err := pawl.Call(ctx, pawl.Actor[*Wallet](what), (*Wallet).Debit, what, pawl.Once("debit")); err != nil {
		return pawl.None{}, err
	}
	return pawl.Act(ctx, "book", func(ctx context.Context) (pawl.None, error) {
		_, err := request(ctx, lives.Order{Deed: lives.Boot, What: what}, pawl.StepID(ctx))
		return pawl.None{}, err
	})
}

// Wallet counts its debits.
type Wallet struct{ Debits pawl.Value[int] }

// Debit shows the world each write that is recorded, since the count is its key.
func (w *Wallet) Debit(ctx context.Context, what string) (pawl.None, error) {
	count := w.Debits.Update(ctx, func(n int) int { return n + 1 })
	_, err := request(ctx, lives.Order{Deed: lives.Debit, What: what}, fmt.Sprint(what, "/", count))
	return pawl.None{}, pawl.Retry(err)
}
