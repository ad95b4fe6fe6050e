package gosdk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// cargo is a large value. It prints as its size and its checksum.
type cargo string

func (c cargo) String() string {
	return fmt.Sprintf("%d bytes with the sum %x", len(c), crc32.ChecksumIEEE([]byte(c)))
}

// cargoOf returns a value whose JSON has a size, and none of whose chunks is that of another value.
func cargoOf(name string, size int) cargo {
	var b strings.Builder
	b.Grow(size + 4<<10)
	for filler := strings.Repeat("-", 2000); b.Len() < size; {
		fmt.Fprint(&b, name, " ", b.Len(), filler)
	}
	return cargo(b.String()[:size-len(`""`)])
}

// quay takes cargo in each way that an actor has.
type quay struct {
	last    pawl.Value[cargo]
	shelves pawl.Map[string, cargo]
	book    pawl.Log[cargo]
}

func (*quay) Echo(_ context.Context, c cargo) (cargo, error) { return c, nil }
func (*quay) Look(_ context.Context, c cargo) (cargo, error) { return c, nil }

func (q *quay) Keep(ctx context.Context, c cargo) (cargo, error) {
	q.last.Set(ctx, c)
	return c, nil
}

func (q *quay) Last(ctx context.Context, _ pawl.None) (cargo, error) { return q.last.Get(ctx), nil }

// Shelve writes more than Limits.Outcome.
func (q *quay) Shelve(ctx context.Context, c cargo) (none pawl.None, _ error) {
	for i := range 5 {
		q.shelves.Set(ctx, fmt.Sprint(i), c)
	}
	q.book.Append(ctx, c)
	return none, nil
}

func (q *quay) Unshelve(ctx context.Context, _ pawl.None) (cargo, error) {
	c, _, err := q.shelves.Get(ctx, "3")
	for e, failed := range q.shelves.All(ctx) {
		err = cmp.Or(err, failed, sameCargo(e.Value, c))
	}
	for e, failed := range q.book.From(ctx, 0) {
		err = cmp.Or(err, failed, sameCargo(e.Value, c))
	}
	return c, err
}

func (*quay) Forward(ctx context.Context, c cargo) (cargo, error) {
	return pawl.TailCall(ctx, otherQuay, (*quay).Echo, c)
}

// Order returns what its call, its read and its action have returned in its first attempt.
func (*quay) Order(ctx context.Context, c cargo) (cargo, error) {
	looked, err := pawl.Call(ctx, otherQuay, (*quay).Look, c)
	echoed, echoErr := pawl.Call(ctx, otherQuay, (*quay).Echo, looked)
	kept, keepErr := pawl.Call(ctx, otherQuay, (*quay).Keep, echoed)
	paid, payErr := payFor(ctx, kept)
	if err = cmp.Or(err, echoErr, keepErr, payErr); err == nil && theHarbor.count("orders") == 1 {
		err = pawl.RetryAfter(errors.New("later"), time.Hour)
	}
	return paid, err
}

func (*quay) Await(ctx context.Context, _ pawl.None) (cargo, error) {
	return pawl.Ask[cargo](ctx, "cargo", nil).Wait(ctx)
}

var mainQuay, otherQuay = pawl.Actor[*quay]("main"), pawl.Actor[*quay]("other")

func sameCargo(got, want cargo) error {
	if got != want {
		return pawl.Final(fmt.Errorf("got %v, want %v", got, want))
	}
	return nil
}

func agreed(all []pawl.Result[cargo], err error) (cargo, error) {
	if err != nil {
		return "", err
	}
	return all[0].Value, cmp.Or(all[0].Err, all[1].Err, sameCargo(all[0].Value, all[1].Value))
}

// payFor is an action that fails if it runs twice.
func payFor(ctx context.Context, c cargo, opts ...pawl.ActOption) (cargo, error) {
	h := theHarbor
	return pawl.ActOn(ctx, "pay", func(ctx context.Context, c cargo) (cargo, error) {
		if h.count(pawl.StepID(ctx)) > 1 {
			return "", pawl.Final(errors.New("the action has run again"))
		}
		return c, nil
	}, c, opts...)
}

const (
	voyage      pawl.Workflow[cargo, cargo] = "voyage"
	ferry       pawl.Workflow[cargo, cargo] = "ferry"
	returnCargo pawl.UndoFunc[cargo, cargo] = "return"
)

// harbor is an application whose process restarts.
type harbor struct {
	*testing.T
	url  string
	cfg  pawl.Config
	app  *pawl.App
	ctx  context.Context
	sail func(context.Context, cargo) (cargo, error) // the code of the voyage

	options []pawl.TypeOption // of the quays in the next process

	mu     sync.Mutex
	counts map[string]int
	undone cargo
	chunks chunkTroubles
}

// theHarbor is that of the running test. Actors have no other way to it.
var theHarbor *harbor

func (h *harbor) count(name string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.counts[name]++
	return h.counts[name]
}

func inHarbor(t *testing.T, test func(*harbor)) { inHarborOf(t, "socketless", test) }

func inHarborOf(t *testing.T, scheme string, test func(*harbor)) {
	platform.NeedQuickFiles(t)
	synctest.Test(t, func(t *testing.T) {
		theHarbor = &harbor{T: t, url: scheme + ":" + t.TempDir() + "?durability=process", counts: map[string]int{}}
		theHarbor.cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
		theHarbor.start()
		test(theHarbor)
	})
}

func (h *harbor) start() {
	h.app, h.ctx = openAt(h.T, h.url, h.cfg, func(app *pawl.App) {
		pawl.Register[quay](app, append(h.options, pawl.ReadOnly((*quay).Look), pawl.ReadOnly((*quay).Last))...)
		pawl.RegisterWorkflow(app, voyage, func(ctx context.Context, c cargo) (cargo, error) { return h.sail(ctx, c) })
		pawl.RegisterWorkflow(app, ferry, func(ctx context.Context, c cargo) (cargo, error) {
			if c != "" {
				return c, nil
			}
			q := pawl.Ask[cargo](ctx, "cargo", nil)
			c, err := q.Wait(ctx)
			return c, cmp.Or(err, q.Reply(ctx, c))
		})
		pawl.RegisterUndo(app, returnCargo, func(_ context.Context, in cargo, _ string, result *cargo) error {
			h.undone = *result
			return sameCargo(in, *result)
		})
	})
	ctx, cancel := context.WithTimeout(h.ctx, 24*time.Hour)
	h.Cleanup(cancel)
	h.ctx = ctx
}

// restart lets the work come to its next wait, and begins a new process.
func (h *harbor) restart() {
	<-time.After(time.Minute)
	h.must(h.app.Close())
	h.start()
}

// outcome returns the result of an invocation after a restart.
func (h *harbor) outcome(f *pawl.Future[cargo]) (cargo, error) {
	h.must(f.Err())
	h.restart()
	return pawl.Attach[cargo](h.ctx, f.ID()).Wait(h.ctx)
}

// kept returns the field of the main quay, once all that was sent to it has arrived.
func (h *harbor) kept() (cargo, error) {
	h.restart()
	<-time.After(2 * time.Hour)
	return pawl.Call(h.ctx, mainQuay, (*quay).Last, pawl.None{})
}

// inReplay returns a way through a step of a workflow. The result comes from a replay in another process.
func inReplay(step func(context.Context, cargo) (cargo, error), meanwhile ...func(*harbor, cargo) error) cargoWay {
	return func(h *harbor, c cargo) (cargo, error) {
		h.sail = func(ctx context.Context, in cargo) (cargo, error) {
			out, err := step(ctx, in)
			return out, cmp.Or(err, sameCargo(out, c), pawl.Sleep(ctx, "rest", time.Hour))
		}
		run := voyage.Start(h.ctx, "1", c)
		for _, do := range meanwhile {
			<-time.After(time.Minute)
			h.must(do(h, c))
		}
		return h.outcome(run)
	}
}

// undoneBy returns a way through a step with an undo.
func undoneBy(step func(context.Context, cargo) error, got func(*harbor) (cargo, error)) cargoWay {
	return func(h *harbor, c cargo) (cargo, error) {
		h.sail = func(ctx context.Context, c cargo) (cargo, error) {
			return "", cmp.Or(step(ctx, c), pawl.Sleep(ctx, "rest", time.Hour), pawl.Final(errors.New("sunk")))
		}
		if _, err := h.outcome(voyage.Start(h.ctx, "1", c)); err == nil || !strings.Contains(err.Error(), "sunk") {
			return "", fmt.Errorf("the run has ended with %w", err)
		}
		h.must(voyage.WaitUndos(h.ctx, "1"))
		return got(h)
	}
}

func byMethod(m func(*quay, context.Context, cargo) (cargo, error)) cargoWay {
	return func(h *harbor, c cargo) (cargo, error) { return h.outcome(pawl.Go(h.ctx, mainQuay, m, c)) }
}

func byAnswer(m func(*quay, context.Context, pawl.None) (cargo, error)) cargoWay {
	return func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Offer(h.ctx, mainQuay, "cargo", c))
		h.restart()
		return pawl.Call(h.ctx, mainQuay, m, pawl.None{})
	}
}

func receiveCargo(ctx context.Context, _ cargo) (cargo, error) {
	return pawl.Receive[cargo](ctx, "cargo")
}
func offerCargo(h *harbor, c cargo) error  { return pawl.Offer(h.ctx, voyage.Ref("1"), "cargo", c) }
func undoneCargo(h *harbor) (cargo, error) { return h.undone, nil }

// cargoWay passes a value through the application, and returns it.
type cargoWay func(*harbor, cargo) (cargo, error)

var cargoWays = map[string]cargoWay{
	"call":           byMethod((*quay).Echo),
	"tail call":      byMethod((*quay).Forward),
	"retried method": byMethod((*quay).Order),
	"wait of method": byAnswer((*quay).Await),
	"read":           func(h *harbor, c cargo) (cargo, error) { return pawl.Call(h.ctx, mainQuay, (*quay).Look, c) },
	"future that is read late": func(h *harbor, c cargo) (cargo, error) {
		f := pawl.Go(h.ctx, mainQuay, (*quay).Echo, c)
		<-time.After(time.Hour)
		return f.Wait(h.ctx)
	},
	"tell and field": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Keep, c, pawl.After(time.Hour)))
		return h.kept()
	},
	"map and log": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Shelve, c))
		h.restart()
		return pawl.Call(h.ctx, mainQuay, (*quay).Unshelve, pawl.None{})
	},
	"reminder": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Schedule(h.ctx, mainQuay, "keep", (*quay).Keep, c, pawl.After(time.Hour)))
		return h.kept()
	},
	"triggered schedule": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Schedule(h.ctx, ferry.Ref("1"), "daily", ferry.Run, c, pawl.Every(48*time.Hour)))
		h.restart()
		id, err := h.app.Admin().TriggerSchedule(h.ctx, string(ferry), "1", "daily", "key")
		h.must(err)
		return ferry.Attach(h.ctx, id).Wait(h.ctx)
	},
	"repeated key": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Echo, c, pawl.Key("k")))
		h.restart()
		if _, err := pawl.Call(h.ctx, mainQuay, (*quay).Echo, c[1:]+"!", pawl.Key("k")); !errors.Is(err, pawl.ErrKeyReused) {
			return "", fmt.Errorf("another input gives %w", err)
		}
		return pawl.Call(h.ctx, mainQuay, (*quay).Echo, c, pawl.Key("k"))
	},
	"repeated start": func(h *harbor, c cargo) (cargo, error) {
		h.must(ferry.Start(h.ctx, "1", c).Err())
		h.restart()
		if _, err := ferry.Start(h.ctx, "1", c[1:]+"!").Wait(h.ctx); !errors.Is(err, pawl.ErrKeyReused) {
			return "", fmt.Errorf("another input gives %w", err)
		}
		return ferry.Start(h.ctx, "1", c).Wait(h.ctx)
	},
	"repeated new run": func(h *harbor, c cargo) (cargo, error) {
		h.must(ferry.Start(h.ctx, "1", c, pawl.NewRun("k")).Err())
		h.restart()
		if _, err := ferry.Start(h.ctx, "1", c[1:]+"!", pawl.NewRun("k")).Wait(h.ctx); !errors.Is(err, pawl.ErrKeyReused) {
			return "", fmt.Errorf("another input gives %w", err)
		}
		return ferry.Start(h.ctx, "1", c, pawl.NewRun("k")).Wait(h.ctx)
	},
	"next run": func(h *harbor, c cargo) (cargo, error) {
		_, err := h.outcome(ferry.Start(h.ctx, "1", "first"))
		h.must(cmp.Or(err, pawl.Offer(h.ctx, ferry.Ref("1"), "cargo", "late", ferry.OrStart(c), pawl.NextRun())))
		h.restart()
		return ferry.Attach(h.ctx, "1").Wait(h.ctx)
	},
	"request of client": func(h *harbor, c cargo) (cargo, error) {
		return pawl.Request[cargo](h.ctx, ferry.Ref("1"), "cargo", c, ferry.OrStart(""))
	},

	"input":  inReplay(func(_ context.Context, c cargo) (cargo, error) { return c, nil }),
	"action": inReplay(func(ctx context.Context, c cargo) (cargo, error) { return payFor(ctx, c) }),
	"many actions": inReplay(func(ctx context.Context, c cargo) (_ cargo, err error) {
		for i := 0; i < 5 && err == nil; i++ {
			c, err = payFor(ctx, c)
		}
		return c, err
	}),
	"call of run": inReplay(func(ctx context.Context, c cargo) (cargo, error) { return pawl.Call(ctx, mainQuay, (*quay).Keep, c) }),
	"read of run": inReplay(func(ctx context.Context, c cargo) (cargo, error) { return pawl.Call(ctx, mainQuay, (*quay).Look, c) }),
	"started run": inReplay(func(ctx context.Context, c cargo) (cargo, error) { return ferry.Start(ctx, "1", c).Wait(ctx) }),
	"child":       inReplay(func(ctx context.Context, c cargo) (cargo, error) { return ferry.Delegate(ctx, "1", c).Wait(ctx) }),
	"children": inReplay(func(ctx context.Context, c cargo) (cargo, error) {
		return agreed(pawl.All(ctx, ferry.Delegate(ctx, "1", c), ferry.Delegate(ctx, "2", c), ferry.Delegate(ctx, "3", c), ferry.Delegate(ctx, "4", c)))
	}),
	"event": inReplay(receiveCargo, offerCargo),
	"batch": inReplay(func(ctx context.Context, _ cargo) (cargo, error) {
		var both []cargo
		for len(both) < 2 { // a batch ends with the event that reaches 1 MiB
			batch, err := pawl.ReceiveBatch[cargo](ctx, "cargo", pawl.Batch{Most: 2, Longest: time.Hour})
			if err != nil {
				return "", err
			}
			both = append(both, batch...)
		}
		return both[0], sameCargo(both[0], both[1])
	}, offerCargo, offerCargo),
	"request of run": inReplay(func(ctx context.Context, c cargo) (cargo, error) {
		return pawl.Request[cargo](ctx, ferry.Ref("1"), "cargo", c, ferry.OrStart(""))
	}),
	"request of action": inReplay(func(ctx context.Context, c cargo) (cargo, error) {
		ferry.Start(ctx, "1", "")
		return pawl.Act(ctx, "ask", func(ctx context.Context) (cargo, error) {
			return pawl.Request[cargo](ctx, ferry.Ref("1"), "cargo", c)
		})
	}),
	"tail call of run": func(h *harbor, c cargo) (cargo, error) {
		h.sail = func(ctx context.Context, in cargo) (cargo, error) {
			if in == "" {
				return pawl.TailSelf(ctx, voyage.Run, c)
			}
			return in, pawl.Sleep(ctx, "rest", time.Hour)
		}
		return h.outcome(voyage.Start(h.ctx, "1", ""))
	},
	"step of a new release": func(h *harbor, c cargo) (cargo, error) { // dry passes judge the step
		h.sail = func(ctx context.Context, c cargo) (cargo, error) {
			paid, err := payFor(ctx, c)
			if time.Now().Hour() > 0 { //nolint:forbidigo // the bubble's clock stands for a new release
				_, _ = pawl.Act(ctx, "added", func(context.Context) (int, error) { return 1, nil }, pawl.ReadStep)
			}
			return paid, cmp.Or(err, sameCargo(paid, c), pawl.Sleep(ctx, "rest", time.Hour))
		}
		run := voyage.Start(h.ctx, "1", c)
		if _, err := h.outcome(run); !errors.Is(err, pawl.ErrParked) || !strings.Contains(err.Error(), `the new step "added"`) {
			return "", fmt.Errorf("the changed run gives %w", err)
		}
		h.must(h.app.Admin().ResumeAccepting(h.ctx, run.ID(), pawl.AcceptNew))
		return h.outcome(run)
	},

	"undo function": undoneBy(func(ctx context.Context, c cargo) error {
		_, err := payFor(ctx, c, returnCargo.Undo())
		return err
	}, undoneCargo),
	"undo method": undoneBy(func(ctx context.Context, c cargo) error {
		_, err := pawl.Call(ctx, otherQuay, (*quay).Keep, "small", pawl.Undo(mainQuay, (*quay).Keep, c))
		return err
	}, (*harbor).kept),
	"undo of child": undoneBy(func(ctx context.Context, c cargo) error {
		_, err := ferry.Delegate(ctx, "1", c, returnCargo.Undo()).Wait(ctx)
		return err
	}, undoneCargo),
}

func TestLargeValuesPassEachWay(t *testing.T) { passCargo(t, cargoWays) }

func passCargo(t *testing.T, ways map[string]cargoWay) {
	for name, way := range ways {
		for _, size := range []int{100 << 10, 5 << 20} {
			t.Run(fmt.Sprintf("%s with %d KiB", name, size>>10), func(t *testing.T) {
				inHarbor(t, func(h *harbor) {
					want := cargoOf(name, size)
					got, err := way(h, want)
					h.must(cmp.Or(err, sameCargo(got, want)))
				})
			})
		}
	}
}

func (h *harbor) must(err error) {
	if h.Helper(); err != nil {
		h.Fatal(err)
	}
}
