package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/memory"
)

const (
	waitingPerTenant = 10
	senders          = 64
	mostFreed        = 1000
)

const refund pawl.Workflow[pawl.None, pawl.None] = "refund"

// passPlacesOn fills the one place of each tenant, and lets further runs wait. It then measures the time from the cancel of a run to the
// first action of the next run. Its arguments are the URL of the engine, and the number of tenants.
func passPlacesOn(args []string) error {
	tenants, err := strconv.Atoi(args[1])
	if err != nil {
		return err
	}
	ctx, begun := context.Background(), make(chan struct{}, tenants)
	app, err := pawl.Open(ctx, args[0], pawl.Config{App: "turns", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	pawl.RegisterWorkflow(app, refund, func(ctx context.Context, none pawl.None) (pawl.None, error) {
		if _, err := pawl.Act(ctx, "open", func(context.Context) (pawl.None, error) { begun <- struct{}{}; return none, nil }); err != nil {
			return none, err
		}
		return none, pawl.Sleep(ctx, "review", 24*time.Hour)
	}, pawl.LimitRuns(pawl.Limit{Name: "refunds", Share: "tenant", Each: 1}))
	if err := app.Start(ctx); err != nil {
		return err
	}
	f, err := measurePlaces(app.Context(ctx), tenants, begun)
	return errors.Join(err, json.NewEncoder(os.Stdout).Encode(f), app.Close())
}

func measurePlaces(ctx context.Context, tenants int, begun <-chan struct{}) (f figure, _ error) {
	began := time.Now()
	for round := range 1 + waitingPerTenant {
		if err := startRound(ctx, tenants, round); err != nil {
			return f, err
		}
	}
	started := float64(tenants*(1+waitingPerTenant)) / time.Since(began).Seconds()
	for range tenants {
		<-begun
	}
	var delays []float64
	for tenant := range min(tenants, mostFreed) {
		began = time.Now()
		if err := pawl.Cancel(ctx, refund.Ref(runID(tenant, 0)), "withdrawn"); err != nil {
			return f, err
		}
		<-begun
		delays = append(delays, time.Since(began).Seconds())
	}
	f = figureOf(delays)
	f.Started, f.PeakMiB = started, memory.PeakMiB()
	return f, nil
}

func runID(tenant, round int) string { return fmt.Sprint(tenant, ":", round) }

// startRound starts one run for each tenant.
func startRound(ctx context.Context, tenants, round int) error {
	var all sync.WaitGroup
	errs := make([]error, senders)
	for sender := range senders {
		all.Go(func() {
			for tenant := sender; tenant < tenants && errs[sender] == nil; tenant += senders {
				errs[sender] = refund.Start(pawl.WithLabel(ctx, "tenant", strconv.Itoa(tenant)), runID(tenant, round), pawl.None{}).Err()
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}
