package pawl

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/fit"
	"github.com/pawl-go/pawl/internal/worker/live"
)

// MisfitError is the error of [App.Check] if this build is not compatible with the stored data or the open runs.
type MisfitError struct {
	Misfits []string // one sentence for each incompatible type, method, durable field or group of runs
}

// Error returns the findings, one on each line.
func (e *MisfitError) Error() string {
	return "this build is not compatible with the stored data or the open runs:\n  " + strings.Join(e.Misfits, "\n  ")
}

// Check tells you whether this build can take over the stored data and the open runs. Call it instead of [App.Start]
// before a deployment, while the old build is still running. It hosts nothing and changes nothing. It logs how many
// runs it replayed.
//
// If it finds problems, it returns a [*MisfitError] that lists:
//
//   - types that have data but are not registered, unless another program hosts them now;
//   - missing methods that pending requests, undos, waits, reminders or subscriptions refer to;
//   - stored values whose durable field is gone;
//   - values and arguments that do not decode, or that would lose a JSON field;
//   - open runs that would not simply continue (see [App.Rehearse]). The variable PAWL_CHECK_SAMPLE limits how many are
//     replayed.
//
// Check reads all state of the types. For each durable field and method it decodes the first 1,000 different values,
// and then only values with a new shape, up to 2,000 in all. Pass in ignore the names that you changed on purpose:
// types ("Cart"), or fields, methods and steps ("Order.note").
func (a *App) Check(ctx context.Context, ignore ...string) (err error) {
	types, err := a.reg.types()
	if err != nil {
		return fmt.Errorf("check app %s:\n%w", a.cfg.App, err)
	}
	build := fit.Build{Judge: a.reg.judge, Ignore: ignore, Logger: a.cfg.Logger}
	for _, t := range types {
		build.Types = append(build.Types, t.Name)
	}
	var misfits []string
	err = a.readEngine(ctx, func(s engine.Session) error {
		ofData, err := build.Misfits(ctx, s)
		if err != nil {
			return err
		}
		ofRuns, err := a.checkRuns(ctx, s, types, ignore)
		misfits = slices.Concat(ofData, ofRuns)
		return err
	})
	if err != nil {
		return fmt.Errorf("check app %s: %w", a.cfg.App, err)
	}
	if len(misfits) > 0 {
		return &MisfitError{misfits}
	}
	return nil
}

// readEngine calls read with the session of a worker that hosts nothing.
func (a *App) readEngine(ctx context.Context, read func(engine.Session) error) error {
	reader, err := dispatch.New(dispatch.Config{Name: "check-" + rand.Text(), Version: a.cfg.Version, Logger: a.cfg.Logger})
	if err == nil {
		err = reader.Join(ctx, a.eng)
	}
	if err != nil {
		return err
	}
	return errors.Join(read(reader.Session()), reader.Close(ctx))
}

// judge implements [fit.Build.Judge].
func (g *registry) judge(typ string, uses []*report.Use) (misfits []string) {
	for _, u := range uses {
		judge := g.byName[typ].judgeMethod
		if u.Kind == report.UseField || u.Kind == report.UseMap {
			judge = g.byName[typ].judgeField
		}
		if misfit := judge(u); misfit != "" {
			misfits = append(misfits, misfit)
		}
	}
	return misfits
}

func (t *actorType) judgeField(u *report.Use) string {
	i := slices.IndexFunc(t.state.Fields, func(c scan.Field) bool { return c.Name == u.Name || slices.Contains(c.Was, u.Name) })
	switch {
	case i < 0:
		return fit.Gone("durable field", t.rt.Name, u, fmt.Sprintf("`pawl:\"NEW_NAME,was=%s\"`", u.Name))
	case t.state.Fields[i].Log && u.Kind == report.UseField:
		return t.judgeValues(u, func(b []byte) error { _, err := live.ParseHead(b); return err })
	case t.state.Fields[i].InMap != (u.Kind == report.UseMap):
		return fmt.Sprintf("%s.%s has changed between Value and Map, and would not find %s", t.rt.Name, u.Name, u.Where)
	}
	held := fieldTypeOf(t.state.Fields[i].Type).Contents[0]
	return t.judgeValues(u, func(b []byte) error {
		return valuecodec.DecodeStrictly(t.state.Codec, valuecodec.PresentNames(t.state.Codec, b, held), held)
	})
}

func (t *actorType) judgeMethod(u *report.Use) string {
	m := t.rt.Method(u.Name)
	if m == nil {
		return fit.Gone("method", t.rt.Name, u, fmt.Sprintf("pawl.Formerly(%q, NEW_METHOD)", u.Name))
	}
	in := m.Code.(*method).in // made by addMethod
	if _, ok := reflect.TypeAssert[answered](reflect.New(in)); !ok && u.Kind == report.UseAnswer {
		return fmt.Sprintf("%s.%s must take a pawl.Result, since it is %s", t.rt.Name, u.Name, u.Where)
	}
	if u.Kind == report.UseAnswers && resultIn(in) == nil {
		return fmt.Sprintf("%s.%s must take a slice of pawl.Result, since it is %s", t.rt.Name, u.Name, u.Where)
	}
	return t.judgeValues(u, func(b []byte) error { return t.app.values.CheckArgument(args.AsValue(b), in) })
}

func (t *actorType) judgeValues(u *report.Use, try func([]byte) error) string {
	for _, s := range u.Samples {
		if err := try(s.Value); err != nil {
			return fmt.Sprintf("%s.%s does not fit %s: %s", t.rt.Name, u.Name, s.Where, valuecodec.WithoutValues(err))
		}
	}
	return ""
}

// checkInBackground runs warnOfMisfits. The result ends it, and waits for that.
func (a *App) checkInBackground(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() { a.warnOfMisfits(ctx) })
	return func() {
		cancel()
		wg.Wait()
	}
}

// warnOfMisfits logs the recorded data that a started app does not understand, as [App.Check]
// finds them. PAWL_CHECK_IGNORE lists the names that it leaves out, or is * for all.
func (a *App) warnOfMisfits(ctx context.Context) {
	ignore := fit.ChangedOnPurpose()
	build := fit.Build{Judge: a.reg.judge, Ignore: ignore, Serving: true, Logger: a.cfg.Logger}
	for name := range a.reg.byName {
		build.Types = append(build.Types, name)
	}
	comp := a.comp.Load()
	if comp == nil || len(build.Types) == 0 || slices.Contains(ignore, "*") {
		return
	}
	misfits, err := build.Misfits(ctx, comp.Session())
	if err != nil && ctx.Err() == nil {
		a.cfg.Logger.Warn("cannot compare the types with the recorded data", "error", err)
	}
	for _, misfit := range misfits {
		a.cfg.Logger.Warn("this build is not compatible with some stored data", "misfit", misfit)
	}
}
