package local

import (
	"context"
	"fmt"
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/divide"
)

// Divide fills empty engines, one for each shard, from the copy of one log or of some shards. The number of the engines must be a
// multiple of that of the copy's shards. The records are read several times, and nothing is written unless CheckDivision accepts them.
func Divide(ctx context.Context, records iter.Seq2[[]byte, error], into []engine.Archive) error {
	plan, err := divide.NewPlan(ctx, records, len(into))
	if err != nil {
		return fmt.Errorf("import: %w", err)
	}
	return plan.Fill(ctx, into)
}

// DominantGroup returns a warning if one group has most of a copy, and else "".
func DominantGroup(ctx context.Context, records iter.Seq2[[]byte, error]) (string, error) {
	tally, err := divide.TallyGroups(ctx, records)
	return tally.Warning("the actors and invocations of the copy"), err
}

// CheckDivision returns the error with which Divide would refuse a copy, such as the list of the open trees that span groups.
// NoRedo counts the ended runs with undos in other groups: they keep their ids and results, but cannot be redone.
func CheckDivision(ctx context.Context, records iter.Seq2[[]byte, error], shards int) (noRedo int, _ error) {
	plan, err := divide.NewPlan(ctx, records, shards)
	if err != nil {
		return 0, err
	}
	return plan.NoRedo, nil
}
