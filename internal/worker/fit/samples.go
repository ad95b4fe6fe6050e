package fit

import (
	"errors"
	"math"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/report"
)

// largestSample bounds the bytes of a sample, and those that a serving process fetches for all samples of a type.
const largestSample = 8 << 20

// fetchSamples replaces the references among the samples of a type. The engine has not looked into those values, so they are sampled
// again, which keeps only a few of them in memory.
func (b *Build) fetchSamples(fetch engine.Fetch, uses []*report.Use) error {
	room := math.MaxInt
	if b.Serving {
		room = largestSample
	}
	var fetched report.Uses
	for _, u := range uses {
		var plain []report.Value
		for _, sample := range u.Samples {
			parts := []engine.Field{{Value: sample.Value}}
			if u.Kind == report.UseState {
				parts = report.FieldsIn(sample.Value)
			}
			size := 0
			for _, part := range parts {
				size += large.Size(part.Value)
			}
			switch {
			case !slices.ContainsFunc(parts, func(part engine.Field) bool { return large.Is(part.Value) }):
				plain = append(plain, sample)
			case size <= min(room, largestSample):
				room -= size
				if err := addSample(&fetched, u, sample.Where, fetch, parts); err != nil {
					return err
				}
			case !b.Serving: // each start of a process would warn
				u.Omitted++
			}
		}
		u.Samples = plain
	}
	for _, more := range fetched.All() {
		u := uses[slices.IndexFunc(uses, func(u *report.Use) bool { return u.Kind == more.Kind && u.Name == more.Name })]
		u.Samples, u.Omitted = append(u.Samples, more.Samples...), u.Omitted+more.Omitted
	}
	return nil
}

func addSample(to *report.Uses, u *report.Use, where string, fetch engine.Fetch, parts []engine.Field) error {
	switch parts, err := fetch.Fields(parts); {
	case errors.Is(err, engine.ErrNotFound): // the value has been replaced meanwhile
	case err != nil:
		return err
	case u.Kind == report.UseState:
		to.Add(u.Kind, u.Name, where, report.StateValue(parts))
	default:
		to.Add(u.Kind, u.Name, where, parts[0].Value)
	}
	return nil
}
