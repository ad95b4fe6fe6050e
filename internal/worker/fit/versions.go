package fit

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// convert replaces the samples of state in other versions by the fields that the build's conversions make of them, so that those are judged
// like any others. It returns a sentence for each version that the build cannot convert.
func (b *Build) convert(ctx context.Context, typ string, uses []*report.Use) (_ []*report.Use, misfits []string, _ error) {
	isState := func(u *report.Use) bool { return u.Kind == report.UseState }
	others := slices.DeleteFunc(slices.Clone(uses), isState)
	for _, u := range uses {
		if !isState(u) {
			continue
		}
		if version, _ := strconv.Atoi(u.Name); version > 0 && b.Versions[typ].Accepts(version) != nil {
			misfits = append(misfits, fmt.Sprintf("%s cannot run on %s: %v", typ, everywhere(u), b.Versions[typ].Accepts(version)))
			continue
		}
		for _, sample := range u.Samples {
			fields, _, err := b.Versions[typ].Open(ctx, report.FieldsIn(sample.Value), math.MaxInt)
			if errors.Is(err, stateversion.ErrInterrupted) {
				return nil, nil, err
			}
			if err != nil {
				misfits = append(misfits, fmt.Sprintf("%s cannot run on %s: %v", typ, sample.Where, err))
				break
			}
			for _, f := range fields {
				others = withSample(others, f.Field, report.Value{Where: sample.Where + " after its conversion", Value: f.Value})
			}
		}
	}
	return others, misfits, nil
}

// withSample adds a value of a flat durable field.
func withSample(uses []*report.Use, field string, v report.Value) []*report.Use {
	i := slices.IndexFunc(uses, func(u *report.Use) bool { return u.Kind == report.UseField && u.Name == field })
	if i < 0 {
		i, uses = len(uses), append(uses, &report.Use{Kind: report.UseField, Name: field, Where: v.Where})
	}
	if uses[i].Count++; len(v.Value) > 0 {
		uses[i].Samples = append(uses[i].Samples, v)
	}
	return uses
}
