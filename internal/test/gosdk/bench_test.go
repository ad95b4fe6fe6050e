package gosdk

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

type deposit struct {
	Amount int64  `json:"amount"`
	Note   string `json:"note,omitempty"`
}

// account is the actor that the benchmark calls: it adds to a durable counter and returns the
// new value.
type account struct{ balance pawl.Value[int64] }

func (a *account) Deposit(ctx context.Context, d deposit) (int64, error) {
	return a.balance.Update(ctx, func(b int64) int64 { return b + d.Amount }), nil
}

func openAccounts(tb testing.TB) context.Context {
	_, ctx := openIn(tb, tb.TempDir(), pawl.Config{Logger: slog.New(slog.DiscardHandler)}, func(app *pawl.App) {
		pawl.Register[account](app)
	})
	return ctx
}

func BenchmarkCall(b *testing.B) {
	ctx := openAccounts(b)
	alice := pawl.Actor[*account]("alice")
	b.ReportAllocs()
	for b.Loop() {
		if _, err := pawl.Call(ctx, alice, (*account).Deposit, deposit{Amount: 5}); err != nil {
			b.Fatal(err)
		}
	}
}

// catalogue is an actor with a large map.
type catalogue struct{ entries pawl.Map[string, int] }

func catalogueKey(i int) string { return fmt.Sprintf("order/%07d", i) }

func (c *catalogue) FillTen(ctx context.Context, from int) (pawl.None, error) {
	for i := range 10 {
		c.entries.Set(ctx, catalogueKey(from+i), i)
	}
	return pawl.None{}, nil
}

func (c *catalogue) Get(ctx context.Context, i int) (found bool, err error) {
	_, found, err = c.entries.Get(ctx, catalogueKey(i))
	return found, err
}

func (c *catalogue) Page(ctx context.Context, i int) (found bool, err error) {
	n := 0
	for _, err := range c.entries.From(ctx, catalogueKey(i-i%10)) {
		if n++; n == 10 || err != nil {
			return true, err
		}
	}
	return false, nil
}

// BenchmarkMapRead measures a call that reads one entry, or ten, at changing places of a map that no checkpoint
// has saved yet. All maps are in memory throughout.
func BenchmarkMapRead(b *testing.B) {
	app, err := pawl.Open(b.Context(), engineURL(b.TempDir())+"&checkpoint=10GiB", pawl.Config{App: "test", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	defer app.Close()
	pawl.Register[catalogue](app)
	if err := app.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	ctx, sizes := app.Context(context.WithoutCancel(b.Context())), []int{10, 1000, 1_000_000}
	for _, n := range sizes {
		for i := 0; i < n; i += 10 {
			if _, err := pawl.Call(ctx, pawl.Actor[*catalogue](fmt.Sprint(n)), (*catalogue).FillTen, i); err != nil {
				b.Fatal(err)
			}
		}
	}
	for name, read := range map[string]func(*catalogue, context.Context, int) (bool, error){"get": (*catalogue).Get, "page": (*catalogue).Page} {
		for _, n := range sizes {
			b.Run(fmt.Sprintf("%s/entries=%d", name, n), func(b *testing.B) {
				ref := pawl.Actor[*catalogue](fmt.Sprint(n))
				for i := 0; b.Loop(); i = (i + 7919) % n {
					if found, err := pawl.Call(ctx, ref, read, i); !found || err != nil {
						b.Fatal(found, err)
					}
				}
			})
		}
	}
}

// BenchmarkLongStep measures an action in a step of many actions. The time for each action should not grow with their number.
func BenchmarkLongStep(b *testing.B) {
	for _, undos := range []bool{false, true} {
		for _, actions := range []int{500, 5000} {
			b.Run(fmt.Sprintf("undos=%t/actions=%d", undos, actions), func(b *testing.B) {
				var options []pawl.ActOption
				if undos {
					options = append(options, pawl.Undo(pawl.Actor[*account]("alice"), (*account).Deposit, deposit{Amount: 1}))
				}
				run := func(ctx context.Context) (string, error) {
					for i := range actions {
						if _, err := pawl.Act(ctx, strconv.Itoa(i), func(context.Context) (int, error) { return i, nil }, options...); err != nil {
							return "", err
						}
					}
					return "done", nil
				}
				_, ctx := openIn(b, b.TempDir(), pawl.Config{Logger: slog.New(slog.DiscardHandler)}, func(app *pawl.App) {
					pawl.Register[account](app)
					pawl.RegisterFunc(app, func(string) *job { return &job{run} })
				})
				for b.Loop() {
					if _, err := pawl.Call(ctx, pawl.Actor[*job]("long"), (*job).Run, pawl.None{}); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*actions), "ns/action")
			})
		}
	}
}

// BenchmarkWorkflow measures a workflow beside a method with the same actions, in turns. With many actions, the time for each should not grow.
func BenchmarkWorkflow(b *testing.B) {
	const flow pawl.Workflow[pawl.None, string] = "flow"
	for _, c := range []struct {
		durability             string
		actions, clients, each int
	}{{"disk", 3, 1, 20}, {"disk", 3, 64, 20}, {"process", 3, 1, 200}, {"process", 3, 64, 20}, {"process", 500, 1, 1}, {"process", 5000, 1, 1}} {
		b.Run(fmt.Sprintf("%s/actions=%d/clients=%d", c.durability, c.actions, c.clients), func(b *testing.B) {
			run := func(ctx context.Context) (string, error) {
				for i := range c.actions {
					if _, err := pawl.Act(ctx, strconv.Itoa(i), func(context.Context) (int, error) { return i, nil }); err != nil {
						return "", err
					}
				}
				return "done", nil
			}
			_, ctx := openAt(b, "local:"+b.TempDir()+"?durability="+c.durability, pawl.Config{Logger: slog.New(slog.DiscardHandler)}, func(app *pawl.App) {
				pawl.RegisterFunc(app, func(string) *job { return &job{run} })
				pawl.RegisterWorkflow(app, flow, func(ctx context.Context, _ pawl.None) (string, error) { return run(ctx) })
			})
			var ids atomic.Int64
			turn := func(invoke func(id string) (string, error)) time.Duration {
				began := b.Elapsed()
				var clients sync.WaitGroup
				for range c.clients {
					clients.Go(func() {
						for range c.each {
							if _, err := invoke(strconv.FormatInt(ids.Add(1), 10)); err != nil {
								b.Error(err)
							}
						}
					})
				}
				clients.Wait()
				return b.Elapsed() - began
			}
			var method, workflow time.Duration
			for b.Loop() {
				method += turn(func(id string) (string, error) { return pawl.Call(ctx, pawl.Actor[*job](id), (*job).Run, pawl.None{}) })
				workflow += turn(func(id string) (string, error) { return flow.Start(ctx, id, pawl.None{}).Wait(ctx) })
			}
			b.ReportMetric(float64(method)/float64(workflow), "of-the-method's-rate")
			b.ReportMetric(float64(workflow)/float64(b.N*c.clients*c.each*c.actions), "ns/action")
		})
	}
}
