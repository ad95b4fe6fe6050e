package gosdk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// voucherV1 has whole dollars.
type voucherV1 struct {
	dollars pawl.Value[int]
	owner   pawl.Value[string]
}

func (*voucherV1) ActorType() string { return "Voucher" }

func (v *voucherV1) Fill(ctx context.Context, dollars int) (int, error) {
	v.owner.Set(ctx, "ann")
	return v.dollars.Update(ctx, func(n int) int { return n + dollars }), nil
}

func (v *voucherV1) Peek(ctx context.Context, _ string) (string, error) {
	return fmt.Sprint(v.dollars.Get(ctx), " dollars"), nil
}

// voucher is a later release, which has cents.
type voucher struct {
	cents pawl.Value[int]    `pawl:"cents,index"`
	owner pawl.Value[string] //nolint:unused // Pawl reads it by reflection
}

func (*voucher) ActorType() string { return "Voucher" }

var annsVoucher = pawl.Actor[*voucher]("ann")

// Do performs words, and describes the state that the method then sees.
func (v *voucher) Do(ctx context.Context, words string) (string, error) {
	for word := range strings.FieldsSeq(words) {
		var err error
		switch word {
		case "spend":
			v.cents.Update(ctx, func(n int) int { return n - 150 })
		case "clear":
			pawl.ClearState(ctx)
		case "act":
			_, err = pawl.Act(ctx, "mail", func(context.Context) (int, error) { return 0, nil })
		case "back":
			_, err = pawl.Call(ctx, pawl.Self(ctx, v), (*voucher).Do, "")
		case "fail":
			err = pawl.Final(errors.New("no"))
		}
		if err != nil {
			return "", err
		}
	}
	keys, errOfKeys := pawl.State(ctx).Keys(ctx)
	_, hasDollars, err := pawl.State(ctx).Get(ctx, "dollars")
	return fmt.Sprint(v.cents.Get(ctx), keys, hasDollars), errors.Join(err, errOfKeys)
}

func (v *voucher) Fill(ctx context.Context, dollars int) (int, error) {
	return v.cents.Update(ctx, func(n int) int { return n + 100*dollars }), nil
}

func (v *voucher) Peek(ctx context.Context, words string) (string, error) { return v.Do(ctx, words) }

type (
	ofDollars struct{ dollars int }
	ofDimes   struct{ dimes int }
	ofCents   struct{ cents int }
)

var (
	dollarsToCents = pawl.Convert(2, func(old ofDollars) (ofCents, error) { return ofCents{100 * old.dollars}, nil })
	dollarsToDimes = pawl.Convert(2, func(old ofDollars) (ofDimes, error) { return ofDimes{10 * old.dollars}, nil })
	dimesToCents   = pawl.Convert(3, func(old ofDimes) (ofCents, error) { return ofCents{10 * old.dimes}, nil })
)

func firstVouchers(app *pawl.App) {
	pawl.Register[voucherV1](app, pawl.ReadOnly((*voucherV1).Peek), pawl.FormerType("gosdk.Voucher"))
}

func vouchers(opts ...pawl.TypeOption) func(*pawl.App) {
	opts = append(opts, pawl.ReadOnly((*voucher).Peek), pawl.FormerType("gosdk.Voucher"))
	return func(app *pawl.App) { pawl.Register[voucher](app, opts...) }
}

// fillVoucher lets the first release store 50 dollars, and leave.
func fillVoucher(w *pawltest.World) {
	w.Helper()
	first := w.Host(firstVouchers)
	wantNoError(w, onlyError(pawl.Call(w.Context(), pawl.Actor[*voucherV1]("ann"), (*voucherV1).Fill, 50)))
	first.Drain()
}

// wantVoucher performs words, with the read-only method if they are "peek". An empty want stands for an error.
func wantVoucher(w *pawltest.World, words, want string) {
	w.Helper()
	method := (*voucher).Do
	if words == "peek" {
		method = (*voucher).Peek
	}
	if got, err := pawl.Call(w.Context(), annsVoucher, method, words); got != want || (err != nil) != (want == "") {
		w.Fatalf("%q gives %s, %v; want %s", words, got, err, want)
	}
}

func wantStoredVoucher(w *pawltest.World, want string) {
	w.Helper()
	state := pawltest.State(w, annsVoucher)
	var got []string
	for _, name := range slices.Sorted(maps.Keys(state)) {
		got = append(got, name+"="+string(state[name]))
	}
	if strings.Join(got, " ") != want {
		w.Fatalf("the state is %v, want %s", got, want)
	}
}

const voucherInDollars = `dollars=50 owner="ann"`

func TestAConversionCommitsWithItsMethod(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		fillVoucher(w)
		w.Host(vouchers(dollarsToDimes, dimesToCents))
		wantVoucher(w, "peek", "5000 [cents owner] false")
		wantVoucher(w, "spend fail", "")
		wantStoredVoucher(w, voucherInDollars)
		wantVoucher(w, "spend", "4850 [cents owner] false")
		wantStoredVoucher(w, `cents=4850 owner="ann"`)
		wantVoucher(w, "spend", "4700 [cents owner] false")
		wantVoucher(w, "peek", "4700 [cents owner] false")
		if counts, err := pawl.Count[*voucher](w.Context(), "cents"); len(counts) != 1 || err != nil {
			w.Errorf("the index has %v, %v", counts, err)
		}
	}, pawltest.Failures(1))
}

func TestAConversionCommitsOnceWithAnyRecord(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ words, result, stored string }{
		{"", "5000 [cents owner] false", `cents=5000 owner="ann"`},
		{"spend back", "4850 [cents owner] false", `cents=4850 owner="ann"`},
		{"spend back fail", "", `cents=5000 owner="ann"`},
		{"act fail", "", voucherInDollars}, // it is no write of the method, which would be held for one
		{"clear", "0 [] false", ""},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			fillVoucher(w)
			w.Host(vouchers(dollarsToCents))
			wantVoucher(w, c.words, c.result)
			wantStoredVoucher(w, c.stored)
			wantNoError(w, onlyError(pawl.Call(w.Context(), annsVoucher, (*voucher).Do, "")))
			wantStoredVoucher(w, strings.Replace(c.stored, "dollars=50", "cents=5000", 1))
		}, pawltest.KeepInstances())
	}
}

// taxedVoucher costs a cent for each activation.
type taxedVoucher struct{ voucher }

func (v *taxedVoucher) Activate(ctx context.Context) error {
	v.cents.Update(ctx, func(n int) int { return n - 1 })
	return nil
}

func TestAConversionCommitsWithTheWritesOfActivate(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		fillVoucher(w)
		w.Host(func(app *pawl.App) { pawl.Register[taxedVoucher](app, dollarsToCents) })
		wantVoucher(w, "back fail", "")
		wantStoredVoucher(w, `cents=4999 owner="ann"`)
	})
}

func TestAnActorHasAVersionWhileItHasFields(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		second := w.Host(vouchers(dollarsToCents))
		wantVoucher(w, "spend", "-150 [cents] false")
		second.Restart()
		wantVoucher(w, "spend", "-300 [cents] false")
		wantVoucher(w, "clear", "0 [] false")
		wantVoucher(w, "spend", "-150 [cents] false")
		wantMisfits(w, w.Check(firstVouchers), "version 2")
		wantVoucher(w, "clear", "0 [] false")
		wantNoError(w, w.Check(firstVouchers))
	}, pawltest.KeepInstances())
}

func TestOlderCodeNeverRunsOnANewerVersion(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		fillVoucher(w)
		second := w.Host(vouchers(dollarsToCents))
		wantVoucher(w, "spend", "4850 [cents owner] false")
		second.Kill()
		first, old := w.Host(firstVouchers), pawl.Actor[*voucherV1]("ann")
		ctx, cancel := context.WithTimeout(w.Context(), time.Minute)
		defer cancel()
		if got, err := pawl.Call(ctx, old, (*voucherV1).Peek, ""); err == nil {
			w.Errorf("the first release reads %s", got)
		}
		wantNoError(w, pawl.Tell(w.Context(), old, (*voucherV1).Fill, 1))
		w.Advance(time.Minute)
		wantStoredVoucher(w, `cents=4850 owner="ann"`)
		second.Restart() // the request has waited for it
		w.Settle()
		wantStoredVoucher(w, `cents=4950 owner="ann"`)
		first.Kill()
	})
}

// A conversion that cannot keep all values stops the method, and the check before a deployment says so.
func TestAConversionLosesNothing(t *testing.T) {
	t.Parallel()
	type withOwner struct {
		dollars int    //nolint:unused // Pawl reads it by reflection
		owner   string //nolint:unused // Pawl reads it by reflection
	}
	for want, opt := range map[string]pawl.TypeOption{
		"no rate":                      pawl.Convert(2, func(ofDollars) (ofCents, error) { return ofCents{}, errors.New("no rate") }),
		"panic: no rate":               pawl.Convert(2, func(ofDollars) (ofCents, error) { panic("no rate") }),
		"decode dollars":               pawl.Convert(2, func(struct{ dollars string }) (ofCents, error) { return ofCents{}, nil }),
		"reads owner":                  pawl.Convert(2, func(withOwner) (ofCents, error) { return ofCents{}, nil }),
		"would overwrite owner":        pawl.Convert(2, func(ofDollars) (struct{ owner string }, error) { return struct{ owner string }{}, nil }),
		"returns dimes":                dollarsToDimes,
		"no conversion from version 1": pawl.StateVersion(2),
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			fillVoucher(w)
			wantMisfits(w, w.Check(vouchers(opt)), want)
			broken := w.Host(vouchers(opt))
			wantNoError(w, pawl.Tell(w.Context(), annsVoucher, (*voucher).Do, "spend"))
			w.Advance(time.Minute)
			wantStoredVoucher(w, voucherInDollars)
			broken.Drain()
			w.Host(vouchers(dollarsToCents))
			wantVoucher(w, "", "4850 [cents owner] false") // the request has waited for the fix
		})
	}
}

func TestAConversionKeepsAbsence(t *testing.T) {
	t.Parallel()
	type before struct {
		dollars, bonus *int
		name           string `pawl:"owner"`
	}
	type after struct {
		cents *int
		owner string
	}
	pawltest.Run(t, func(w *pawltest.World) {
		fillVoucher(w)
		w.Host(vouchers(pawl.Convert(2, func(old before) (after, error) { return after{old.bonus, fmt.Sprint(old.name, *old.dollars)}, nil })))
		wantVoucher(w, "", "0 [owner] false")
		wantStoredVoucher(w, `owner="ann50"`)
	})
}

func TestCheckTriesConversions(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		fillVoucher(w)
		wantNoError(w, w.Check(vouchers(dollarsToDimes, dimesToCents)))
		wantMisfits(w, w.Check(vouchers(pawl.Convert(2, func(ofDollars) (struct{ cents string }, error) { return struct{ cents string }{}, nil }))),
			"Voucher.cents does not fit the state of Voucher/ann")
		wantMisfits(w, w.Check(vouchers(pawl.Convert(2, func(struct{}) (ofCents, error) { return ofCents{}, nil }))), "Voucher.dollars is gone")
		w.Host(vouchers(dollarsToCents))
		wantVoucher(w, "", "5000 [cents owner] false")
		wantNoError(w, w.Check(vouchers(pawl.StateVersion(2))))
		wantMisfits(w, w.Check(vouchers()), "version 2")
	})
}

func TestMistakesInConversions(t *testing.T) {
	t.Parallel()
	fourth := pawl.Convert(4, func(ofDimes) (ofCents, error) { return ofCents{}, nil })
	pawltest.Run(t, func(w *pawltest.World) {
		for want, opts := range map[string][]pawl.TypeOption{
			"two conversions to version 2": {dollarsToCents, dollarsToDimes},
			"no conversion to version 3":   {dollarsToDimes, fourth},
			"a conversion to version 1":    {pawl.Convert(1, func(ofDimes) (ofCents, error) { return ofCents{}, nil })},
			"declares version 3":           {dollarsToCents, pawl.StateVersion(3)},
			"int is no struct":             {pawl.Convert(2, func(int) (ofCents, error) { return ofCents{}, nil })},
			"use its plain value":          {pawl.Convert(2, func(struct{ n *pawl.Value[int] }) (ofCents, error) { return ofCents{}, nil })},
		} {
			if err := w.Check(vouchers(opts...)); err == nil || !strings.Contains(err.Error(), want) {
				w.Errorf("got %v, want %s", err, want)
			}
		}
	})
}
