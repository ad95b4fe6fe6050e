// Cards is the worker of the tests of a redo after an upgrade. It compiles with this build and with each release since 0.8.
// Its arguments are the URL of the engine, and "broken" or "mended". The id of an order names its story.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/pawl-go/pawl"
)

const order pawl.Workflow[string, string] = "order"

var (
	errDeclined = errors.New("declined")
	errRejected = errors.New("rejected")
)

func isBroken() bool { return os.Args[2] == "broken" }

// perform runs an action. The bank declines card A until it is mended.
func perform(ctx context.Context, id, step, what string) error {
	_, err := pawl.ActOn(ctx, step, func(context.Context, string) (pawl.None, error) {
		switch isDeclined := what == "A" && isBroken(); {
		case isDeclined && strings.HasSuffix(id, "uncoded"):
			return pawl.None{}, pawl.Final(errors.New("no funds"))
		case isDeclined:
			return pawl.None{}, refusalFor(id)
		}
		return pawl.None{}, nil
	}, what, pawl.KeepStep)
	return err
}

func refusalFor(id string) error {
	if id == "sentinel" {
		return errDeclined
	}
	return fmt.Errorf("card A: %w", errDeclined)
}

func checkOut(ctx context.Context, id string) (string, error) {
	err := perform(ctx, id, "charge", "A")
	switch {
	case err == nil:
		return "paid by A", nil
	case strings.HasPrefix(id, "fallback"):
		return payByB(ctx, id)
	}
	if failed := perform(ctx, id, "mail", "apology"); failed != nil {
		return "", failed
	}
	switch id {
	case "wrapped":
		return "", fmt.Errorf("pay: %w", err)
	case "sentinel":
		return "", errDeclined
	}
	return "", err
}

// payByB pays, and then has a review with a bug.
func payByB(ctx context.Context, id string) (string, error) {
	switch err := perform(ctx, id, "wallet", "B"); {
	case err != nil || !isBroken():
		return "paid by B", err
	case id == "fallback-same-code":
		return "", errDeclined
	}
	return "", errRejected
}

func main() {
	app, err := pawl.Open(context.Background(), os.Args[1], pawl.Config{App: "orders"})
	if err != nil {
		log.Fatal(err)
	}
	pawl.RegisterError("declined", errDeclined)
	pawl.RegisterError("rejected", errRejected)
	pawl.RegisterWorkflow(app, order, checkOut)
	if err := app.Start(context.Background()); err != nil {
		log.Fatal(err)
	}
	fmt.Println("orders are hosted")
	select {}
}
