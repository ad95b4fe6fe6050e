// Package fit compares the actor types of a build with the recorded data, for the check before a
// deployment and for pawl dev. It finds the recorded names, and the SDK of each language judges them.
// It tries the conversions of state first (versions.go).
// It also rehearses the open runs of workflows on the build (rehearse.go), and counts their verdicts (verdicts.go).
package fit

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// Build describes the code that is compared.
type Build struct {
	Types []string
	// Judge returns a sentence for each of the names of a type that the code would not understand.
	Judge func(typ string, uses []*report.Use) []string
	// Versions has the versions of the state, by type. A type without an entry has version 1.
	Versions map[string]*stateversion.Versions
	// Ignore lists the types ("Order") and their names ("Order.note") that are not judged.
	Ignore []string
	// Serving says that the build has begun to host. The types that nobody hosts may then belong to
	// programs that start later, so they share one sentence.
	Serving bool
	Logger  *slog.Logger
}

// Misfits returns a sentence for everything recorded that the build would not understand.
func (b *Build) Misfits(ctx context.Context, s engine.Session) (misfits []string, _ error) {
	types, err := recordedTypes(ctx, s.Operator())
	if err != nil {
		return nil, err
	}
	b.recommendVersion(ctx, s.Operator())
	var unhosted []string
	for _, typ := range slices.Compact(slices.Sorted(slices.Values(append(types, b.Types...)))) {
		own := slices.Contains(b.Types, typ)
		if topics.IsReserved(typ) || slices.Contains(b.Ignore, typ) || !own && b.foreign(s.Members(), typ) {
			continue
		}
		uses, err := b.uses(ctx, s, typ)
		if err == nil && own {
			var unconverted []string
			uses, unconverted, err = b.convert(ctx, typ, uses)
			misfits = append(misfits, unconverted...)
		}
		uses = slices.DeleteFunc(uses, func(u *report.Use) bool { return b.ignores(typ, u) })
		switch {
		case err != nil:
			return nil, fmt.Errorf("read the data of %s: %w", typ, err)
		case own:
			misfits = append(misfits, b.Judge(typ, uses)...)
		case len(uses) > 0 && b.Serving:
			unhosted = append(unhosted, typ)
		case len(uses) > 0:
			misfits = append(misfits, fmt.Sprintf("the type %s is gone, but is named in %s. If you have renamed it, declare its old name", typ, uses[0].Where))
		}
	}
	if len(unhosted) > 0 {
		misfits = append(misfits, fmt.Sprintf("no worker hosts these recorded types now: %s. If you have renamed one, declare its old name", strings.Join(unhosted, ", ")))
	}
	return misfits, nil
}

// recommendVersion logs a note if code without a version has open runs.
func (b *Build) recommendVersion(ctx context.Context, op engine.Operator) {
	if b.Serving {
		return
	}
	all, err := engine.Inquire[report.Releases](ctx, op, engine.Inquiry{Subject: engine.SubjectReleases})
	if err == nil && slices.ContainsFunc(all.Items, func(r report.Release) bool { return r.Version == "" && r.Runs > 0 }) {
		b.Logger.Warn("set PAWL_APP_VERSION for each build, so that Pawl recognizes a rollback, and gives each run to code that is compatible with it")
	}
}

// recordedTypes returns the types that the data name, some of them twice. A type without state may
// be named only by a subscription, an undo or an invocation that waits for an answer.
func recordedTypes(ctx context.Context, op engine.Operator) ([]string, error) {
	types, err := op.Types(ctx)
	if err != nil {
		return nil, err
	}
	invoked, err := engine.Inquire[[]*report.Use](ctx, op, engine.Inquiry{Subject: engine.SubjectUses})
	if err != nil {
		return nil, err
	}
	for _, u := range invoked {
		types = append(types, u.Name)
	}
	subscribed, err := topics.SubscribedTypes(ctx, op)
	return append(types, subscribed...), err
}

// foreign reports whether a type belongs to another program: a living worker hosts it, and
// none of the build's types.
func (b *Build) foreign(members *engine.Members, typ string) bool {
	return slices.ContainsFunc(members.All(), func(m engine.Member) bool {
		return slices.ContainsFunc(m.Types, func(t engine.Type) bool { return t.Name == typ }) &&
			!slices.ContainsFunc(m.Types, func(t engine.Type) bool { return slices.Contains(b.Types, t.Name) })
	})
}

func (b *Build) uses(ctx context.Context, s engine.Session, typ string) (uses []*report.Use, _ error) {
	inquiry := engine.Inquiry{Subject: engine.SubjectUses, Query: engine.Query{Type: typ}, From: strconv.Itoa(b.Versions[typ].Version())}
	uses, err := engine.Inquire[[]*report.Use](ctx, s.Operator(), inquiry)
	if err != nil {
		return nil, err
	}
	uses = slices.DeleteFunc(uses, func(u *report.Use) bool { return u.Name == engine.RunLog }) // no code declares it, or reads it again
	if err := b.fetchSamples(engine.FetchFrom(ctx, s), uses); err != nil {
		return nil, err
	}
	var subscribed report.Uses
	err = topics.EachOfType(ctx, s, typ, func(sub topics.Subscription) {
		subscribed.Add(report.UseMethod, sub.Method, fmt.Sprintf("the subscription of %v to %q", sub.Actor, sub.Topic), nil)
	})
	uses = append(uses, subscribed.All()...)
	for _, u := range uses {
		name := typ + "." + u.Name
		if u.Kind == report.UseState {
			name = typ + " in version " + u.Name
		}
		if u.Omitted > 0 && !b.ignores(typ, u) {
			b.Logger.Warn("values are too large or too varied to check them all", "name", name, "checked", len(u.Samples), "omitted", u.Omitted)
		}
	}
	return uses, err
}

func (b *Build) ignores(typ string, u *report.Use) bool {
	return slices.Contains(b.Ignore, typ+"."+u.Name)
}

// Conflict returns the sentence for a renamed field that is recorded under its present name, although
// it declares that it keeps the durable field of its former one.
func Conflict(typ string, u *report.Use, former string) string {
	hidden := "Where an actor has both, the value of " + former + " counts"
	if u.Kind == report.UseMap {
		hidden = "Only the entries of " + former + " are read"
	}
	return fmt.Sprintf("a conflict of was: %s.%s was %s, but a release without that declaration recorded it under the new name, in %s. %s; pawl state shows and changes both",
		typ, u.Name, former, u.Where, hidden)
}

// Gone returns the sentence for a name that the code lacks. Remedy is the declaration of a former name.
func Gone(kind, typ string, u *report.Use, remedy string) string {
	return fmt.Sprintf("the %s %s.%s is gone, but is named in %s. If you have renamed it, declare: %s", kind, typ, u.Name, everywhere(u), remedy)
}

// everywhere returns the first place of a name, and counts the others.
func everywhere(u *report.Use) string {
	if u.Count > 1 {
		return fmt.Sprintf("%s and %d more", u.Where, u.Count-1)
	}
	return u.Where
}
