// Package worker is the loop of a worker process of the benchmark internal/bench/aged, for Pawl and for DBOS.
// internal/bench/languages/worker.py is the same loop in Python.
package worker

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
)

// Payment is the value of the event for which an order waits, for at most Patience.
const (
	Payment  = "paid"
	Patience = 30 * 24 * time.Hour
)

// receipt is the result of an order: the results of its actions, and the event.
const receipt = "reserve" + "charge" + Payment + "ship"

// Task is a line of a worker's standard input. The worker answers with a line that has the duration of each order in microseconds, as a JSON list.
type Task struct {
	Clients int     `json:"clients"`
	Seconds float64 `json:"seconds"`
	Orders  int     `json:"orders"` // the number of orders, instead of Seconds
	Unpaid  bool    `json:"unpaid"` // the orders are only started, and keep waiting
}

// Start starts an order durably. The function pay sends its event, and returns its result.
type Start func(id string) (pay func() (string, error), err error)

// Serve does the tasks of the standard input until that ends.
func Serve(ctx context.Context, start Start) error {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var t Task
		if err := json.Unmarshal(lines.Bytes(), &t); err != nil {
			return fmt.Errorf("read a task: %w", err)
		}
		load := measure.Load{Clients: t.Clients, Duration: time.Duration(t.Seconds * float64(time.Second)), Ops: t.Orders, Warm: -1, Untimed: true}
		took := make([][]int64, t.Clients)
		_, err := load.Run(ctx, func(client, _ int) error {
			began := time.Now()
			err := t.place(start)
			took[client] = append(took[client], time.Since(began).Microseconds())
			return err
		})
		if err == nil {
			err = json.NewEncoder(os.Stdout).Encode(slices.Concat(took...))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// place places one order. Its id is random, so that the orders spread over the whole store.
func (t *Task) place(start Start) error {
	pay, err := start(fmt.Sprintf("%016x", rand.Int64()))
	if err != nil || t.Unpaid {
		return err
	}
	got, err := pay()
	if err == nil && got != receipt {
		return fmt.Errorf("an order has the receipt %q", got)
	}
	return err
}
