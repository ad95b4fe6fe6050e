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

// Leader is the process that has the engine open, or one that can take it over.
type Leader struct {
	Role    string  `json:"role"` // leader, candidate, filling, or down
	Address string  `json:"address,omitempty"`
	Worker  string  `json:"component,omitempty"` // one in that process, if it is known
	Lag     *uint64 `json:"lag,omitempty"`       // records of the log that a candidate does not have yet
	Shard   int     `json:"shard,omitempty"`     // in which it has the role

	Losses []engine.Loss `json:"losses,omitempty"` // of acknowledged work, the oldest first
}

// Losses returns, for each shard, the most complete list of losses that one of the leaders and candidates has. The oldest is first.
func Losses(hosts []Leader) (losses []engine.Loss) {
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

// QuestionLeaders asks a worker for the leaders and candidates for which its process speaks.
const QuestionLeaders = "keepers"

// leadersWait bounds the wait for a worker that hangs.
const leadersWait = 2 * time.Second

// AnswerLeaders answers QuestionLeaders.
func AnswerLeaders(eng engine.Kept) dispatch.Answer {
	return func(ctx context.Context, _ *dispatch.Worker, _ []byte) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, leadersWait/2)
		defer cancel()
		return json.Marshal(eng.Leaders(ctx))
	}
}

// leaders asks all workers for the leader and the candidates. It also returns the releases of these, by worker.
func leaders(ctx context.Context, s engine.Session) (all []Leader, releases map[string]string) {
	ctx, cancel := context.WithTimeout(ctx, leadersWait)
	defer cancel()
	members := s.Members().All()
	answers := make([][]Leader, len(members))
	stated := make([]string, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() {
			b, err := s.Ask(ctx, &engine.Question{Worker: m.Name, Name: QuestionLeaders})
			if err == nil && json.Unmarshal(b, &answers[i]) == nil {
				nameOwn(answers[i], m.Name)
			}
			if err == nil && (len(answers[i]) > 0 || len(m.Types) == 0) { // the leader speaks for a standby of pawl serve, which hosts no types
				stated[i] = releaseOf(ctx, s, m.Name)
			}
		})
	}
	asking.Wait()
	releases = map[string]string{}
	for i, m := range members {
		releases[m.Name] = stated[i]
	}
	for _, k := range slices.Concat(answers...) { // the workers of one process give the same answer
		if k.Address == "" || !slices.ContainsFunc(all, func(have Leader) bool { return have.Address == k.Address && have.Shard == k.Shard }) {
			all = append(all, k)
		}
	}
	slices.SortStableFunc(all, func(a, b Leader) int { return a.Shard - b.Shard })
	return all, releases
}

// nameOwn sets the worker in its answer, wherever it speaks only for its own process.
func nameOwn(answer []Leader, worker string) {
	for i, k := range answer {
		if len(OfShard(answer, k.Shard)) == 1 {
			answer[i].Worker = worker
		}
	}
}

// OfShard returns the leader and the candidates of a shard.
func OfShard(hosts []Leader, shard int) []Leader {
	return slices.DeleteFunc(slices.Clone(hosts), func(k Leader) bool { return k.Shard != shard })
}
