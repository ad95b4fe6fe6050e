package pawl

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/fit"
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
//   - state that has a newer version than the build, or that its conversions reject (see [Convert]);
//   - open runs that would not simply continue (see [App.Rehearse]). The variable PAWL_CHECK_SAMPLE limits how many are
//     replayed.
//
// Check reads all state of the types. For each durable field and method it decodes the first 1,000 different values,
// and then only values with a new shape, up to 2,000 in all. It leaves out values above 8 MiB, and finds new shapes
// only among the first 1,000 of those that are stored apart ([Limits]). Pass in ignore the names that you changed on
// purpose: types ("Cart"), or fields, methods and steps ("Order.note").
func (a *App) Check(ctx context.Context, ignore ...string) (err error) {
	types, err := a.reg.types()
	if err != nil {
		return fmt.Errorf("check app %s:\n%w", a.cfg.App, err)
	}
	build := fit.Build{Judge: a.reg.judge, Versions: a.reg.versions(), Ignore: ignore, Logger: a.cfg.Logger}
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

// Rehearsal is the result of [App.Rehearse]: it says what the open runs would do if you deployed this build.
type Rehearsal struct {
	// Summary has a line for each workflow with runs: `order: 9,950 continue; 12 would park at "charge": the input differs`.
	Summary string
	// Misfits has a sentence for each verdict that fails [App.Check]. Parked runs never do.
	Misfits []string
	// Verdicts are sorted by their workflows, and then the most frequent is first.
	Verdicts []Verdict
	// Omitted counts the runs that were not replayed, such as those outside of the sample.
	Omitted int
}

// Verdict describes a group of runs of one workflow that would all behave the same on this build.
type Verdict struct {
	Workflow string
	// Forecast is "goes_on", "new_step", "parks", "fails", "stalls" or "unknown".
	Forecast string
	Parked   bool     // the runs are parked, and would do this after a resume
	Added    []string // the new steps that they would run late, at points in the code that they have passed
	Step     string   // the step that differs, or else the last step before an error; empty if the runs continue
	Reason   string
	Count    int
	Example  string // the id of one of the runs
	// Detail has the difference or the error of that run. The stack of a panic follows the first line. Unlike the summary and the
	// misfits it shows both values of an input that differs, so keep it out of logs.
	Detail string
}

// RehearseOptions select the runs for [App.Rehearse]. The zero value selects all that are open or parked.
type RehearseOptions struct {
	// Sample bounds the open runs of each workflow, and likewise the parked ones; 0 for all.
	Sample int
	// File is the path of a file from pawl invocations save. Only its run is replayed, and the engine is not used.
	File string
	// Ignore lists the workflows ("order") and steps ("order.audit") that were changed on purpose.
	Ignore []string
}

// Rehearse tells you what the open runs would do if you deployed this build. It replays each run on the registered
// workflows, as far as the run has advanced, as [App.Check] does. Your workflow functions and their hooks run and get
// the recorded results, but no action starts, nothing is sent, and no run changes.
func (a *App) Rehearse(ctx context.Context, o RehearseOptions) (*Rehearsal, error) {
	found, err := a.rehearse(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("rehearse app %s: %w", a.cfg.App, err)
	}
	r := &Rehearsal{Summary: found.Summary, Misfits: found.Misfits, Omitted: found.Omitted}
	for _, v := range found.Verdicts {
		r.Verdicts = append(r.Verdicts, Verdict(v))
	}
	return r, nil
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

// versions returns [fit.Build.Versions].
func (g *registry) versions() map[string]*stateversion.Versions {
	versions := map[string]*stateversion.Versions{}
	for name, t := range g.byName {
		versions[name] = t.rt.Versions
	}
	return versions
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
	case i < 0 && slices.Contains(t.rt.Removed, u.Name):
		return ""
	case i < 0:
		return fit.Gone("durable field", t.rt.Name, u, fmt.Sprintf("`pawl:\"NEW_NAME,was=%s\"`", u.Name))
	case t.state.Fields[i].Log && u.Kind == report.UseField:
		return t.judgeValues(u, func(b []byte) error { _, err := loghead.Parse(b); return err })
	case t.state.Fields[i].InMap != (u.Kind == report.UseMap):
		return fmt.Sprintf("%s.%s has changed between Value and Map, and would not find %s", t.rt.Name, u.Name, u.Where)
	}
	held := fieldTypeOf(t.state.Fields[i].Type).Contents[0]
	return t.judgeValues(u, func(b []byte) error {
		if b = valuecodec.PresentNames(t.state.Codec, b, held); t.losesOnlyRemoved(t.state.Fields[i].Name, b, held) {
			return valuecodec.Decode(t.state.Codec, b, reflect.New(held).Interface())
		}
		return valuecodec.DecodeStrictly(t.state.Codec, b, held)
	})
}

// losesOnlyRemoved reports whether the value of a durable field or a method has no JSON field that stops the code.
func (t *actorType) losesOnlyRemoved(of string, value []byte, into reflect.Type) bool {
	isDeclared := func(name string) bool { return strings.HasPrefix(name, of+".") }
	return slices.ContainsFunc(t.rt.Removed, isDeclared) && !slices.ContainsFunc(exactjson.Unknowns(value, into), func(u exactjson.Unknown) bool {
		return !slices.Contains(t.rt.Removed, of+"."+u.Path)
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
	return t.judgeValues(u, func(b []byte) error {
		if b = args.AsValue(b); t.losesOnlyRemoved(m.Name, b, in) {
			return valuecodec.Decode(t.app.cfg.Codec, b, reflect.New(in).Interface())
		}
		return t.app.values.CheckArgument(b, in)
	})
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
	build := fit.Build{Judge: a.reg.judge, Versions: a.reg.versions(), Ignore: ignore, Serving: true, Logger: a.cfg.Logger}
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

func (a *App) rehearse(ctx context.Context, o RehearseOptions) (found *fit.Rehearsal, err error) {
	types, err := a.reg.types()
	if err != nil {
		return nil, err
	}
	if o.Sample < 0 {
		return nil, fmt.Errorf("the sample is %d: use a number of runs, or 0 for all", o.Sample)
	}
	release := a.release(types, o.Sample, o.Ignore)
	if o.File != "" {
		file, err := os.ReadFile(o.File)
		if err != nil {
			return nil, err
		}
		return release.RehearseFile(ctx, file)
	}
	err = a.readEngine(ctx, func(s engine.Session) (err error) {
		release.Code.Values = func() large.Place { return s }
		found, err = release.Rehearse(ctx, s.Operator())
		return err
	})
	return found, err
}

func (a *App) release(types []*dispatch.Type, sample int, ignore []string) *fit.Release {
	code := dispatch.Config{Version: a.cfg.Version, Types: types, Depth: a.cfg.Limits.Depth, PayloadLimit: a.cfg.Limits.Payload, OutcomeLimit: a.cfg.Limits.Outcome, Owner: a}
	return &fit.Release{Code: dispatch.NewRehearser(code), Sample: sample, Ignore: ignore}
}

// checkRuns is the rehearsal of App.Check. It logs the summary, and returns the misfits.
func (a *App) checkRuns(ctx context.Context, s engine.Session, types []*dispatch.Type, ignore []string) ([]string, error) {
	sample, err := fit.ParseSample(os.Getenv(fit.SampleVariable))
	if err != nil {
		return nil, err
	}
	release := a.release(types, sample, ignore)
	release.Code.Values = func() large.Place { return s }
	found, err := release.Check(ctx, s.Operator())
	if err != nil {
		return nil, err
	}
	for line := range strings.SplitSeq(found.Summary, "\n") {
		a.cfg.Logger.Info(line)
	}
	return found.Misfits, nil
}
