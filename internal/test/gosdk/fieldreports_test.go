package gosdk

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// holdsFields has a value of one release's type in each kind of durable field.
type holdsFields[T any] struct {
	value   pawl.Value[T]
	entries pawl.Map[string, T]
	log     pawl.Log[T]
}

func (*holdsFields[T]) ActorType() string { return "Holder" }

// holder has the methods of all releases, since generic code cannot name those of a generic type.
type holder interface {
	Fill(ctx context.Context, value json.RawMessage) (pawl.None, error)
	Read(ctx context.Context, _ pawl.None) (string, error)
}

var holderReads = pawl.ReadOnly(holder.Read)

func holderRef(id string) pawl.Ref[holder] { return pawl.Ref[holder]{Type: "Holder", ID: id} }

func (k *holdsFields[T]) Fill(ctx context.Context, value json.RawMessage) (pawl.None, error) {
	var v T
	if err := json.Unmarshal(value, &v); err != nil {
		return pawl.None{}, err
	}
	k.value.Set(ctx, v)
	k.entries.Set(ctx, "k", v)
	k.log.Append(ctx, v)
	return pawl.None{}, nil
}

func (k *holdsFields[T]) Read(ctx context.Context, _ pawl.None) (string, error) {
	entry, _, err := k.entries.Get(ctx, "k")
	if err != nil {
		return "", err
	}
	last, err := k.log.Last(ctx, 1)
	return fmt.Sprint(append([]T{k.value.Get(ctx), entry}, last...)), err
}

// holderRelease is a process whose Holder has values of the type T.
type holderRelease[T any] struct {
	*pawl.App
	t   *testing.T
	ctx context.Context //nolint:containedctx // of the app
}

// deployHolder runs a release on a directory until use returns.
func deployHolder[T any](t *testing.T, dir string, use func(holderRelease[T])) {
	t.Helper()
	app, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.Register[holdsFields[T]](app, holderReads) })
	use(holderRelease[T]{app, t, ctx})
	must(t, app.Close())
}

func (r holderRelease[T]) fill(id string, v T) {
	r.t.Helper()
	value, err := json.Marshal(v)
	must(r.t, err)
	_, err = pawl.Call(r.ctx, holderRef(id), holder.Fill, value)
	must(r.t, err)
}

// wantRead checks the value, the entry of the map and the last entry of the log.
func (r holderRelease[T]) wantRead(id string, want T) {
	r.t.Helper()
	got, err := pawl.Call(r.ctx, holderRef(id), holder.Read, pawl.None{})
	if err != nil || got != fmt.Sprint([]T{want, want, want}) {
		r.t.Errorf("the fields of %s have %v, %v; want %v in each", id, got, err, want)
	}
}

// wantReports checks that each durable field has one report with a text, and that nothing else is parked. It returns the ids.
func (r holderRelease[T]) wantReports(text string, fields ...string) (ids []string) {
	r.t.Helper()
	found := map[string]int{}
	for in, err := range r.Admin().Invocations(r.ctx, pawl.Query{Status: pawl.StatusParked}) {
		must(r.t, err)
		if !strings.Contains(in.Why, "unknown_field: ") || !strings.Contains(in.Why, "Holder."+in.Method) || !strings.Contains(in.Why, text) {
			r.t.Errorf("%s.%s is parked with %q, want a report with %q", in.Type, in.Method, in.Why, text)
		}
		found[in.Method], ids = found[in.Method]+1, append(ids, in.ID)
	}
	for _, field := range fields {
		found[field]--
	}
	for field, surplus := range found {
		if surplus != 0 {
			r.t.Errorf("the cell %s has %+d reports more than wanted", field, surplus)
		}
	}
	return ids
}

type (
	secretMessage struct{ Text, Secret string }
	plainMessage  struct{ Text string }
	meteredUsage  struct{ Calls, Bytes int }
	countedUsage  struct{ Calls int }
)

func TestAWriteThatKeepsAnUnknownFieldIsReportedOnce(t *testing.T) {
	t.Run("a list's only message is replaced", func(t *testing.T) {
		checkReportsOfRollback(t, []secretMessage{{"hi", "s3"}}, []plainMessage{{"hi"}}, []plainMessage{{"bye"}}, `"Secret"`)
	})
	t.Run("a usage is set to zero", func(t *testing.T) {
		checkReportsOfRollback(t, meteredUsage{7, 500}, countedUsage{7}, countedUsage{}, `"Bytes"`)
	})
	t.Run("a usage that looks like zero is set to zero", func(t *testing.T) {
		checkReportsOfRollback(t, meteredUsage{0, 500}, countedUsage{}, countedUsage{}, `"Bytes"`)
	})
}

func checkReportsOfRollback[New, Old any](t *testing.T, stored New, seen, written Old, field string) {
	t.Helper()
	dir, actors := t.TempDir(), []string{"a", "b", "c", "d", "e"}
	deployHolder(t, dir, func(r holderRelease[New]) {
		for _, id := range actors {
			r.fill(id, stored)
		}
	})
	deployHolder(t, dir, func(r holderRelease[Old]) {
		r.wantRead("a", seen)
		r.wantReports("") // a read does no harm
		r.fill("a", written)
		r.fill("b", written)
		r.wantReports(field, "value", "entries")
	})
	deployHolder(t, dir, func(r holderRelease[Old]) { // the reports outlive the process, and the next process adds none
		r.wantRead("c", seen)
		r.fill("c", written)
		for _, id := range r.wantReports("Holder/a", "value", "entries") {
			must(t, r.Admin().Skip(r.ctx, id))
		}
		r.fill("d", written)
		r.wantReports("")
	})
	deployHolder(t, dir, func(r holderRelease[Old]) { // the cause has lasted
		r.fill("e", written)
		r.wantReports("Holder/e", "value")
	})
}

func TestAFieldThatIsEmptyOrDroppedOnPurposeIsNotReported(t *testing.T) {
	for ignore, stored := range map[string]meteredUsage{"": {7, 0}, "Holder.value,Holder.entries": {7, 500}} {
		t.Setenv("PAWL_CHECK_IGNORE", ignore)
		dir := t.TempDir()
		deployHolder(t, dir, func(r holderRelease[meteredUsage]) { r.fill("a", stored) })
		deployHolder(t, dir, func(r holderRelease[countedUsage]) {
			r.wantRead("a", countedUsage{7})
			r.fill("a", countedUsage{8})
			r.wantReports("")
		})
	}
}

func TestAnUnknownFieldLeavesNothingPendingInATest(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[seededHolder](app) })
		for range 2 {
			if _, err := pawl.Call(w.Context(), pawl.Actor[*seededHolder]("a"), (*seededHolder).Seed, pawl.None{}); err != nil {
				w.Fatal(err)
			}
		}
		if pending := w.Pending(); len(pending) > 0 {
			w.Errorf("pending: %+v", pending)
		}
	})
}

// seededHolder writes an entry as another release would.
type seededHolder struct {
	usages pawl.Map[string, countedUsage]
}

func (k *seededHolder) Seed(ctx context.Context, _ pawl.None) (pawl.None, error) {
	if _, _, err := k.usages.Get(ctx, "k"); err != nil {
		return pawl.None{}, err
	}
	return pawl.None{}, pawl.State(ctx).SetEntry(ctx, "usages", "k", []byte(`{"Requests":5}`))
}
