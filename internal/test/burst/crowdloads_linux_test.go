//go:build !race

package burst

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl"
)

const (
	shipAll pawl.Workflow[string, int]    = "shipAll"
	ship    pawl.Workflow[string, string] = "ship"
	tree    pawl.Workflow[string, int]    = "tree"
	await   pawl.Workflow[int, int]       = "await"

	parcels = 10_000
)

// inBranches is the snippet of the guide to workflows.
func inBranches(ctx context.Context, order string) (int, error) {
	children := pawl.Branches[string](ctx, 0)
	for i := range parcels {
		children.Go(ship.Delegate(ctx, order+"-"+strconv.Itoa(i), "express").Wait)
	}
	labels, err := children.Wait()
	return len(labels), err
}

// inOneWait starts all children with one record.
func inOneWait(ctx context.Context, order string) (int, error) {
	var children []*pawl.Question[string]
	for i := range parcels {
		children = append(children, ship.Delegate(ctx, order+"-"+strconv.Itoa(i), "express"))
	}
	labels, err := pawl.All(ctx, children...)
	return len(labels), err
}

func family(containerMiB, parents int, parent func(context.Context, string) (int, error), ofChildren ...pawl.TypeOption) crowd {
	register := func(app *pawl.App) {
		pawl.RegisterWorkflow(app, shipAll, parent)
		pawl.RegisterWorkflow(app, ship, func(ctx context.Context, how string) (string, error) { return pawl.ActOn(ctx, "label", label, how) }, ofChildren...)
	}
	return crowd{containerMiB, register, func(ctx context.Context) error {
		return inParallel(parents, parents, func(i int) error { return returns(ctx, shipAll, strconv.Itoa(i), parcels) })
	}}
}

func returns(ctx context.Context, w pawl.Workflow[string, int], id string, want int) error {
	n, err := w.Start(ctx, id, id).Wait(ctx)
	if err == nil && n != want {
		err = fmt.Errorf("the run %s has %d results", id, n)
	}
	return err
}

// label takes as long as a call of a provider.
func label(_ context.Context, how string) (string, error) {
	if shipped.Add(1) == dieAt.Load() {
		_ = printPeak()
		os.Exit(0)
	}
	time.Sleep(500 * time.Millisecond) //nolint:forbidigo // the load is a slow provider
	return how, nil
}

// nested is a binary tree of runs of one workflow, whose parents alone would fill the room for runs.
var nested = crowd{256, func(app *pawl.App) { pawl.RegisterWorkflow(app, tree, countLeaves) }, func(ctx context.Context) error {
	return returns(ctx, tree, "t", 1<<treeDepth)
}}

const treeDepth = 14

func countLeaves(ctx context.Context, path string) (int, error) {
	if len(path) > treeDepth {
		return 1, nil
	}
	halves, err := pawl.All(ctx, tree.Delegate(ctx, path+"l", path+"l"), tree.Delegate(ctx, path+"r", path+"r"))
	if err != nil {
		return 0, err
	}
	return halves[0].Value + halves[1].Value, nil
}

// Visitor is an actor that gets one request.
type Visitor struct{ Note pawl.Value[string] }

func (v *Visitor) Visit(ctx context.Context, bytes int) (pawl.None, error) {
	v.Note.Set(ctx, strings.Repeat("x", 1+bytes))
	return pawl.None{}, nil
}

func registerVisitor(app *pawl.App) { pawl.Register[Visitor](app) }

func visitors(actors, bytes int) crowd {
	return crowd{256, registerVisitor, func(ctx context.Context) error {
		return inParallel(64, actors, func(i int) error {
			_, err := pawl.Call(ctx, pawl.Actor[*Visitor](strconv.Itoa(i)), (*Visitor).Visit, bytes)
			return err
		})
	}}
}

// The method Stay waits for released, and is then counted by stayed.
var (
	released = make(chan struct{})
	stayed   sync.WaitGroup
)

func (v *Visitor) Stay(context.Context, pawl.None) (pawl.None, error) {
	<-released
	stayed.Done()
	return pawl.None{}, nil
}

// slowTells has tells to different actors, whose methods hang for the first 25 seconds, as in an outage of a provider.
func slowTells(opts ...pawl.TellOption) crowd {
	const tells = 150_000
	return crowd{256, registerVisitor, func(ctx context.Context) error {
		stayed.Add(tells)
		time.AfterFunc(25*time.Second, func() { close(released) })
		err := inParallel(64, tells, func(i int) error {
			for {
				if err := pawl.Tell(ctx, pawl.Actor[*Visitor](strconv.Itoa(i)), (*Visitor).Stay, pawl.None{}, opts...); !errors.Is(err, pawl.ErrOverloaded) {
					return err
				}
				time.Sleep(100 * time.Millisecond) //nolint:forbidigo // a refused client comes back later
			}
		})
		if err == nil {
			stayed.Wait()
		}
		return err
	}}
}

// slowActions has runs whose action ends only when all runs are in it.
func slowActions(containerMiB, runs int) crowd {
	var missing sync.WaitGroup
	missing.Add(runs)
	meet := func(_ context.Context, n int) (int, error) {
		missing.Done()
		missing.Wait()
		return n, nil
	}
	register := func(app *pawl.App) {
		pawl.RegisterWorkflow(app, await, func(ctx context.Context, n int) (int, error) { return pawl.ActOn(ctx, "meet", meet, n) })
	}
	return crowd{containerMiB, register, func(ctx context.Context) error {
		return errors.Join(
			inParallel(32, runs, func(i int) error { return await.Start(ctx, strconv.Itoa(i), i).Err() }),
			inParallel(32, runs, func(i int) error {
				_, err := await.Attach(ctx, strconv.Itoa(i)).Wait(ctx)
				return err
			}))
	}}
}
