package gosdk

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/pawltest"
)

// sealing encrypts JSON with a random nonce, so no value has the same bytes twice.
type sealing struct{ cipher.AEAD }

func newSealing() sealing {
	block, _ := aes.NewCipher(make([]byte, 32))
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return sealing{aead}
}

func (sealing) ContentType() string { return "application/octet-stream" }

func (c sealing) Marshal(v any) ([]byte, error) {
	b, err := json.Marshal(v)
	return c.Seal(nil, nil, b, nil), err
}

func (c sealing) Unmarshal(b []byte, v any) error {
	b, err := c.Open(nil, nil, b, nil)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}

// plainJSON is a codec of the application with the bytes of the default.
type plainJSON struct{}

func (plainJSON) ContentType() string             { return "application/json" }
func (plainJSON) Marshal(v any) ([]byte, error)   { return json.Marshal(v) }
func (plainJSON) Unmarshal(b []byte, v any) error { return json.Unmarshal(b, v) }

// untyped decodes a value into its own type or into an interface, as a codec for CBOR does.
type untyped struct{ sealing }

func (c untyped) Unmarshal(b []byte, v any) error {
	if _, isRaw := v.(*json.RawMessage); isRaw {
		return fmt.Errorf("cannot decode into %T", v)
	}
	plain, err := c.Open(nil, nil, b, nil)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(plain))
	d.UseNumber()
	return d.Decode(v)
}

type gobs struct{}

func (gobs) ContentType() string { return "application/x-gob" }

func (gobs) Marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(v)
	return b.Bytes(), err
}

func (gobs) Unmarshal(b []byte, v any) error { return gob.NewDecoder(bytes.NewReader(b)).Decode(v) }

// withCodecs plays a scenario for each codec that shows its fields. Release replaces the deployed code.
func withCodecs(t *testing.T, scenario func(w *pawltest.World, release func(register func(*pawl.App)))) {
	for name, codec := range map[string]pawl.Codec{"sealing": newSealing(), "untyped": untyped{newSealing()}, "plain": plainJSON{}} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				var last *pawltest.Component
				releases := 0
				scenario(w, func(register func(*pawl.App)) {
					if releases++; last != nil {
						last.Drain()
					}
					last = w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
						app, err := pawl.Open(ctx, engine, pawl.Config{App: "test", Version: fmt.Sprint("v", releases), Codec: codec, Logger: slog.New(slog.DiscardHandler)})
						if err != nil {
							return nil, err
						}
						register(app)
						return app, app.Start(ctx)
					})
				})
			}, pawltest.Config(pawl.Config{Codec: codec}))
		})
	}
}

// sleepingOrder has each kind of step with a value, and sleeps twice behind them.
func sleepingOrder(o *outside, note string) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *clerk { return &clerk{o} })
		pawl.Register[tally](app)
		pawl.RegisterWorkflow(app, aChild, func(context.Context, int) (string, error) { return "", nil })
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
			charge := func(ctx context.Context, in invoiceWithNote) (string, error) { return o.pay(ctx, fmt.Sprint(in.Sum)) }
			_, charged := pawl.ActOn(ctx, "charge", charge, invoiceWithNote{n, note}, pawl.Undo(aClerk, (*clerk).Undo, "refund"))
			_, large := pawl.ActOn(ctx, "scan", func(context.Context, invoiceWithNote) (int, error) { return 0, nil }, invoiceWithNote{n, strings.Repeat("x", 5000)})
			_, closure := pawl.Act(ctx, "hold", func(context.Context) (int, error) { return 0, nil }, pawl.Undo(aClerk, (*clerk).Undo, "release"))
			_, called := pawl.Call(ctx, aTally, (*tally).Add, 1)
			told := pawl.Tell(ctx, aTally, (*tally).Add, 2)
			_, child := pawl.Delegate(ctx, "child", aChild.Ref(fmt.Sprint(n)), aChild.Run, n).Wait(ctx)
			asked := pawl.Ask[bool](ctx, "approve", invoiceWithNote{n, strings.Repeat("y", 5000)}).Err()
			return "done", errors.Join(charged, large, closure, called, told, child, asked, nap(ctx, 1), nap(ctx, 1))
		})
	}
}

func TestSleepingOrdersGoOnUnderAnyCodec(t *testing.T) {
	withCodecs(t, func(w *pawltest.World, release func(func(*pawl.App))) {
		o := &outside{}
		release(sleepingOrder(o, "gift"))
		var charges []string
		for n := range 10 {
			aFlow.Start(w.Context(), fmt.Sprint(n), n)
			w.Advance(time.Minute)
			charges = append(charges, fmt.Sprint(n))
		}
		w.Advance(day)
		release(sleepingOrder(o, "gift"))
		w.Advance(day)
		if o.want(w, charges...); len(w.Pending()) > 0 {
			w.Errorf("%d invocations are left, such as: %s", len(w.Pending()), w.Pending()[0].Why)
		}
	})
}

func TestAChangedInputDiffersUnderAnyCodec(t *testing.T) {
	withCodecs(t, func(w *pawltest.World, release func(func(*pawl.App))) {
		o := &outside{}
		release(sleepingOrder(o, "gift"))
		run := aFlow.Start(w.Context(), "a", 7)
		w.Advance(time.Minute)
		release(sleepingOrder(o, "urgent"))
		w.Advance(day)
		wantParked(w, run, "the field Note differs")
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		w.Advance(2 * day)
		if in, _ := run.Status(w.Context()); in.Status != pawl.StatusDone {
			w.Errorf("the run is %s: %s", in.Status, in.Why)
		}
		o.want(w, "7", "7")
	})
}

type (
	inCents   struct{ Cents, Tax int }
	inAmount  struct{ Amount, Tax int }
	onlyCents struct{ Cents int }
)

// paying pays a sum of the type T after a sleep. The sum is the run's input, an event, or the result of an action.
func paying[T any](o *outside, from string, quote T, sum func(T) int) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, pawl.Workflow[T, string]("flow"), func(ctx context.Context, price T) (_ string, err error) {
			switch from {
			case "event":
				price, err = pawl.Ask[T](ctx, "quote", nil).Wait(ctx)
			case "result":
				price, err = pawl.Act(ctx, "quote", func(context.Context) (T, error) { return quote, nil })
			}
			if err = errors.Join(err, nap(ctx, 1)); err != nil {
				return "", err
			}
			return pawl.ActOn(ctx, "pay", o.pay, fmt.Sprint(sum(price)))
		})
	}
}

// payAfterRelease begins a run that has read 500 cents with a tax, and wakes it under the next release.
func payAfterRelease(w *pawltest.World, release func(func(*pawl.App)), o *outside, from string, next func(*pawl.App)) *pawl.Future[string] {
	const flow pawl.Workflow[inCents, string] = "flow"
	price, input := inCents{500, 20}, inCents{}
	release(paying(o, from, price, func(p inCents) int { return p.Cents }))
	if from == "input" {
		input = price
	}
	run := flow.Start(w.Context(), "a", input)
	if from == "event" {
		wantNoError(w, pawl.Offer(w.Context(), flow.Ref("a"), "quote", price))
	}
	w.Advance(time.Minute)
	release(next)
	w.Advance(day)
	return run
}

func TestARenamedFieldPaysNothingUnderAnyCodec(t *testing.T) {
	for _, from := range []string{"input", "event", "result"} {
		t.Run(from, func(t *testing.T) {
			withCodecs(t, func(w *pawltest.World, release func(func(*pawl.App))) {
				o := &outside{}
				run := payAfterRelease(w, release, o, from, paying(o, from, inAmount{}, func(p inAmount) int { return p.Amount }))
				o.want(w)
				wantParked(w, run, `"Cents"`)
			})
		})
	}
}

func TestARemovedFieldParksUnderAnotherCodec(t *testing.T) {
	for _, from := range []string{"input", "event", "result"} {
		t.Run(from, func(t *testing.T) {
			withCodecs(t, func(w *pawltest.World, release func(func(*pawl.App))) {
				o := &outside{}
				run := payAfterRelease(w, release, o, from, paying(o, from, onlyCents{}, func(p onlyCents) int { return p.Cents }))
				wantParked(w, run, `"Tax"`)
				o.want(w)
			})
		})
	}
}

func TestTheRecordOfARunHasOnlyWhatItsCodecWrites(t *testing.T) {
	platform.NeedQuickFiles(t)
	synctest.Test(t, func(t *testing.T) {
		const secret = "a note that nobody may read without the key of the application's codec"
		dir := t.TempDir()
		for _, note := range []string{secret, secret + " either"} {
			app, ctx := openAt(t, "socketless:"+dir+"?durability=process", pawl.Config{Codec: newSealing()}, sleepingOrder(&outside{}, note))
			run := aFlow.Start(ctx, "a", 1)
			<-time.After(day + time.Hour) // the time is virtual
			if in, _ := run.Status(ctx); (in.Status == pawl.StatusParked) != (note != secret) {
				t.Errorf("the run is %s: %s", in.Status, in.Why)
			}
			app.Close()
		}
		if files := filesWith(dir, []byte(secret)); files != "" || filesWith(dir, []byte(`the action "charge" has a different input than the recorded one (the field Note differs)`)) == "" {
			t.Errorf("the note is in %q, or the error is nowhere", files)
		}
	})
}

func TestACodecThatHidesFieldsGetsAWarning(t *testing.T) {
	for codec, warns := range map[pawl.Codec]bool{gobs{}: true, rawBytes{}: true, newSealing(): false, plainJSON{}: false} {
		var log bytes.Buffer
		cfg := pawl.Config{Codec: codec, Logger: slog.New(slog.NewTextHandler(&log, nil))}
		app, _ := openIn(t, t.TempDir(), cfg, sleepingOrder(&outside{}, ""))
		if app.Close(); strings.Contains(log.String(), "the codec weakens") != warns {
			t.Errorf("the log for %T is %q", codec, &log)
		}
	}
}

func TestCheckFindsALostFieldUnderAnyCodec(t *testing.T) {
	dir, cfg := t.TempDir(), pawl.Config{App: "test", Codec: newSealing(), Logger: slog.New(slog.DiscardHandler)}
	app, ctx := openIn(t, dir, cfg, paying(&outside{}, "input", inCents{}, nil))
	if err := pawl.Workflow[inCents, string]("flow").Start(ctx, "a", inCents{500, 20}).Err(); err != nil {
		t.Fatal(err)
	}
	app.Close()
	next, err := pawl.Open(t.Context(), engineURL(dir), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer next.Close()
	paying(&outside{}, "input", inAmount{}, nil)(next)
	if err := next.Check(t.Context()); err == nil || !strings.Contains(err.Error(), `"Cents"`) {
		t.Errorf("the check returns %v", err)
	}
}

func TestAStartComparesValuesUnderAnyCodec(t *testing.T) {
	t.Parallel()
	withCodecs(t, func(w *pawltest.World, release func(func(*pawl.App))) {
		release(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(context.Context, int) (string, error) { return "paid", nil })
		})
		for range 2 {
			wantResult(w, aFlow.Start(w.Context(), "a", 2500), 1, "paid")
		}
		if result, err := pawl.Call(w.Context(), aFlow.Ref("a"), aFlow.Run, 2500); result != "paid" || err != nil {
			w.Errorf("a call with the same input gives %q, %v", result, err)
		}
		if result, err := aFlow.Start(w.Context(), "a", 9900).Wait(w.Context()); !errors.Is(err, pawl.ErrKeyReused) {
			w.Errorf("a start with another input gives %q, %v", result, err)
		}
	})
}
