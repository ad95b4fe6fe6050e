package v1

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Keeper is the process that has the engine open, or one that can take it over.
type Keeper struct {
	Role      string  `json:"role"` // keeper, candidate, filling, or down
	Address   string  `json:"address,omitempty"`
	Component string  `json:"component,omitempty"` // one in that process, if it is known
	Lag       *uint64 `json:"lag,omitempty"`       // records of the log that a candidate does not have yet
	Shard     int     `json:"shard,omitempty"`     // in which it has the role

	Losses []engine.Loss `json:"losses,omitempty"` // of acknowledged work, the oldest first
}

// Losses returns, for each shard, the most complete list of losses that one of the keepers and candidates has. The oldest is first.
func Losses(hosts []Keeper) (losses []engine.Loss) {
	byShard := map[int][]engine.Loss{}
	for _, k := range hosts {
		if len(k.Losses) > len(byShard[k.Shard]) {
			byShard[k.Shard] = k.Losses
		}
	}
	for _, list := range byShard {
		losses = append(losses, list...)
	}
	if len(byShard) > 1 {
		slices.SortFunc(losses, func(a, b engine.Loss) int { return a.At.Compare(b.At) })
	}
	return losses
}

// QuestionKeepers asks a component for the keepers and candidates for which its process speaks.
const QuestionKeepers = "keepers"

// keepersWait bounds the wait for a component that hangs.
const keepersWait = 2 * time.Second

// AnswerKeepers answers QuestionKeepers.
func AnswerKeepers(eng engine.Kept) dispatch.Answer {
	return func(ctx context.Context, _ *dispatch.Component, _ []byte) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, keepersWait/2)
		defer cancel()
		return json.Marshal(eng.Keepers(ctx))
	}
}

// keepers asks all components for the keeper and the candidates. It also returns the releases of these, by component.
func keepers(ctx context.Context, s engine.Session) (all []Keeper, releases map[string]string) {
	ctx, cancel := context.WithTimeout(ctx, keepersWait)
	defer cancel()
	members := s.Members().All()
	answers := make([][]Keeper, len(members))
	stated := make([]string, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() {
			b, err := s.Ask(ctx, &engine.Question{Component: m.Name, Name: QuestionKeepers})
			if err == nil && json.Unmarshal(b, &answers[i]) == nil {
				nameOwn(answers[i], m.Name)
			}
			if err == nil && (len(answers[i]) > 0 || len(m.Types) == 0) { // the keeper speaks for a standby of pawl serve, which hosts no types
				stated[i] = releaseOf(ctx, s, m.Name)
			}
		})
	}
	asking.Wait()
	releases = map[string]string{}
	for i, m := range members {
		releases[m.Name] = stated[i]
	}
	for _, k := range slices.Concat(answers...) { // the components of one process give the same answer
		if k.Address == "" || !slices.ContainsFunc(all, func(have Keeper) bool { return have.Address == k.Address && have.Shard == k.Shard }) {
			all = append(all, k)
		}
	}
	slices.SortStableFunc(all, func(a, b Keeper) int { return a.Shard - b.Shard })
	return all, releases
}

// nameOwn sets the component in its answer, wherever it speaks only for its own process.
func nameOwn(answer []Keeper, component string) {
	for i, k := range answer {
		if len(OfShard(answer, k.Shard)) == 1 {
			answer[i].Component = component
		}
	}
}

// OfShard returns the keeper and the candidates of a shard.
func OfShard(hosts []Keeper, shard int) []Keeper {
	return slices.DeleteFunc(slices.Clone(hosts), func(k Keeper) bool { return k.Shard != shard })
}
