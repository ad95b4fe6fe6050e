package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/dbos-inc/dbos-transact-golang/dbos"

	"github.com/pawl-go/pawl/internal/bench/internal/shape"
)

// workOnShapes is a worker of internal/bench/shapes.
func workOnShapes(ctx context.Context, argument string) error {
	setup, text, err := shape.ReadSetup(argument)
	if err != nil {
		return err
	}
	pages := func(c dbos.Context, s shape.Shape) (sum int, _ error) {
		for range s.Steps {
			page, err := dbos.RunAsStep(c, func(context.Context) (shape.Page, error) { return text.Page(s.Bytes), nil }, dbos.WithStepName("fetch"))
			if err != nil {
				return 0, err
			}
			sum += len(page.Text)
		}
		return sum, nil
	}
	c, err := launch(ctx, setup.URL, pages)
	if err != nil {
		return err
	}
	go func() { // until the driver kills the process
		for range time.Tick(setup.Retention() / 10) {
			if err := deleteEnded(c, time.Now().Add(-setup.Retention())); err != nil {
				log.Fatal(err)
			}
		}
	}()
	return shape.Serve(func(id string, s shape.Shape) (int, error) {
		run, err := dbos.RunWorkflow(c, pages, s, dbos.WithWorkflowID(id))
		if err != nil {
			return 0, err
		}
		return run.GetResult()
	})
}

// deleteEnded is the retention of DBOS: it deletes the runs that have ended before a time, in one transaction.
func deleteEnded(c dbos.Context, before time.Time) error {
	runs, err := dbos.ListWorkflows(c, dbos.WithFilterCompletedBefore(before), dbos.WithFilterLoadInput(false), dbos.WithFilterLoadOutput(false))
	if err == nil && len(runs) > 0 {
		ids := make([]string, len(runs))
		for i := range runs {
			ids[i] = runs[i].ID
		}
		err = dbos.DeleteWorkflows(c, ids)
	}
	if err != nil {
		return fmt.Errorf("delete the ended runs: %w", err)
	}
	return nil
}
