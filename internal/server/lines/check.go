package lines

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/loghead"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/worker/fit"
)

// Findings is the answer to a check.
type Findings struct {
	Misfits []string `json:"misfits"` // sentences about the names that the types lack
	Samples []Sample `json:"samples"`
	Summary string   `json:"summary,omitempty"` // of the rehearsal
}

// Sample is a recorded value, which only the application can try to decode.
type Sample struct {
	Type   string          `json:"type"`
	Field  string          `json:"field,omitempty"`
	Map    bool            `json:"map,omitempty"`
	Method string          `json:"method,omitempty"`
	Where  string          `json:"where"`
	Value  json.RawMessage `json:"value"`
	Marks  string          `json:"marks,omitempty"`
}

// Check compares types with the recorded data, as [fit.Build.Misfits] does.
func Check(ctx context.Context, s engine.Session, types map[string]*Type, ignore []string, log *slog.Logger) (Findings, error) {
	return compare(ctx, s, types, fit.Build{Ignore: ignore, Logger: log})
}

func compare(ctx context.Context, s engine.Session, types map[string]*Type, build fit.Build) (f Findings, _ error) {
	f.Samples, build.Types = []Sample{}, slices.Collect(maps.Keys(types))
	build.Versions = map[string]*stateversion.Versions{}
	for name, t := range types {
		build.Versions[name] = t.versions
	}
	build.Judge = func(typ string, uses []*report.Use) []string { return f.judge(typ, types[typ], uses) }
	misfits, err := build.Misfits(ctx, s)
	f.Misfits = append([]string{}, misfits...)
	return f, err
}

func (l *link) check(m *Message) (waiter, error) {
	release, err := l.release(m)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) (*engine.Outcome, error) {
		f, err := compare(ctx, l.client.Session(), m.Types, fit.Build{Ignore: m.Ignore, Serving: m.Serving, Logger: l.log})
		if m.Serving && l.cfg.Hosted != nil {
			f.Misfits = []string{} // pawl dev reports them itself
		}
		if err != nil {
			return nil, err
		}
		if m.Rehearsal == 0 {
			return valued(f), nil
		}
		runs, err := release.Check(ctx, l.client.Session().Operator())
		if err != nil {
			return nil, err
		}
		f.Misfits, f.Summary = append(f.Misfits, runs.Misfits...), runs.Summary
		return valued(f), nil
	}, nil
}

// judge returns the misfits of a type, and keeps the samples of its other names.
func (f *Findings) judge(typ string, t *Type, uses []*report.Use) (misfits []string) {
	for _, u := range uses {
		s := Sample{Type: typ, Map: u.Kind == report.UseMap}
		kind, names, name := "method", t.Methods, &s.Method
		if isField(u) {
			kind, names, name = "field", t.Fields, &s.Field
		}
		if *name = t.nameOf(u); *name == "" && isField(u) && t.Was[u.Name] != "" {
			misfits = append(misfits, fit.Conflict(typ, u, t.Was[u.Name]))
			continue
		} else if *name == "" && isField(u) && slices.Contains(t.Removed, u.Name) {
			continue
		} else if *name == "" {
			misfits = append(misfits, fit.Gone(kind, typ, u, fmt.Sprintf("was = {%q: %q}", t.successor(names, uses), u.Name)))
			continue
		}
		for _, v := range u.Samples {
			if u.Kind == report.UseField && t.isLog(u.Name) {
				if _, err := loghead.Parse(v.Value); err == nil {
					continue
				}
			}
			if s.Where, s.Value = v.Where, args.AsValue(v.Value); json.Valid(s.Value) {
				_, s.Marks = args.CutMarks(s.Value)
				f.Samples = append(f.Samples, s)
			} else if len(s.Value) > 0 {
				misfits = append(misfits, fmt.Sprintf("%s.%s cannot be decoded in %s: it is not JSON", typ, u.Name, v.Where))
				break
			}
		}
	}
	return misfits
}

func isField(u *report.Use) bool { return u.Kind == report.UseField || u.Kind == report.UseMap }

// nameOf returns the field or method that a recorded name stands for, or "".
func (t *Type) nameOf(u *report.Use) string {
	if !isField(u) {
		return t.Method(u.Name)
	}
	if i := slices.IndexFunc(t.Fields, func(name string) bool { return t.Field(name) == u.Name }); i >= 0 {
		return t.Fields[i]
	}
	return ""
}

// Method returns the method that runs the requests with a name, or "".
func (t *Type) Method(called string) string {
	for _, name := range t.Methods {
		if engine.SameName(name, called) || engine.SameName(t.Was[name], called) {
			return name
		}
	}
	return ""
}

// successor guesses the new name of something that is gone: the only one that is not in use.
func (t *Type) successor(names []string, uses []*report.Use) string {
	unused := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.ContainsFunc(uses, func(u *report.Use) bool { return t.nameOf(u) == name })
	})
	if len(unused) != 1 {
		return "NEW_NAME"
	}
	return unused[0]
}
