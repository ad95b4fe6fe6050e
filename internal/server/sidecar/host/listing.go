package host

import (
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// QuestionLive asks a worker that is paired with an application which actors that has in
// memory: engines know placements, but list the actors that have state or requests.
const QuestionLive = "live"

// AnswerLive answers QuestionLive for the actors of some types.
func AnswerLive(types []string) dispatch.Answer {
	return func(_ context.Context, c *dispatch.Worker, _ []byte) ([]byte, error) {
		return json.Marshal(LiveHere(c, types))
	}
}

// LiveHere gives the ids of the actors of some types that the application of a
// worker has in memory.
func LiveHere(c *dispatch.Worker, types []string) map[string][]string {
	all := map[string][]string{}
	for _, typ := range types {
		if ids := c.Live(typ); len(ids) > 0 {
			all[typ] = ids
		}
	}
	return all
}

// Live gives the ids of the actors that applications have in memory, by type, of all
// workers that are paired with one. Workers that go meanwhile are left out.
func Live(ctx context.Context, c *dispatch.Worker) (map[string][]string, error) {
	all := map[string][]string{}
	s := c.Session()
	for _, m := range s.Members().All() {
		b, err := s.Ask(ctx, &engine.Question{Worker: m.Name, Name: QuestionLive})
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		var some map[string][]string
		if err != nil || json.Unmarshal(b, &some) != nil {
			continue
		}
		for typ, ids := range some {
			all[typ] = append(all[typ], ids...)
		}
	}
	return all, nil
}
