package gosdk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

const arrivals pawl.Topic[cargo] = "arrivals"

func cargoIn(encoded json.RawMessage) (c cargo, err error) {
	err = json.Unmarshal(encoded, &c)
	return c, err
}

// moored returns a run that sleeps behind an action, a child and a batch, each with some cargo.
func (h *harbor) moored(c cargo) *pawl.Future[cargo] {
	h.sail = func(ctx context.Context, in cargo) (cargo, error) {
		paid, err := payFor(ctx, in)
		ferried, ferryErr := ferry.Delegate(ctx, "1", paid).Wait(ctx)
		batch, batchErr := pawl.ReceiveBatch[cargo](ctx, "cargo", pawl.Batch{Most: 1})
		if err = cmp.Or(err, ferryErr, batchErr); err != nil {
			return "", err
		}
		return c, cmp.Or(sameCargo(ferried, c), sameCargo(batch[0], c), pawl.Sleep(ctx, "rest", time.Hour))
	}
	run := voyage.Start(h.ctx, "1", c)
	h.must(offerCargo(h, c))
	h.restart()
	return run
}

// rehearsed returns an error unless the voyage would continue.
func (h *harbor) rehearsed(o pawl.RehearseOptions) error {
	found, err := h.app.Rehearse(h.ctx, o)
	if err == nil && (len(found.Verdicts) != 1 || found.Verdicts[0].Forecast != "goes_on") {
		err = fmt.Errorf("the rehearsal gives %+v", found.Verdicts)
	}
	return err
}

var cargoReaders = map[string]cargoWay{
	"topic": func(h *harbor, c cargo) (cargo, error) {
		h.must(cmp.Or(pawl.Subscribe(h.ctx, arrivals, mainQuay, (*quay).Keep), pawl.Publish(h.ctx, arrivals, c+c), pawl.Publish(h.ctx, arrivals, c)))
		return h.kept()
	},
	"followed log": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Shelve, c))
		h.restart()
		for u, err := range pawl.Follow[cargo](h.ctx, mainQuay, "book", "") {
			return u.Value, err
		}
		return "", nil
	},
	"watch": func(h *harbor, c cargo) (cargo, error) {
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Keep, c))
		h.restart()
		for got, err := range pawl.Watch(h.ctx, mainQuay, (*quay).Last, pawl.None{}) {
			return got, err
		}
		return "", nil
	},
	"invocation": func(h *harbor, c cargo) (cargo, error) {
		run := ferry.Start(h.ctx, "1", c)
		h.restart()
		in, err := h.app.Admin().Invocation(h.ctx, run.ID())
		input, inputErr := cargoIn(in.Input)
		h.must(cmp.Or(err, inputErr, sameCargo(input, c)))
		return cargoIn(in.Value)
	},
	"list of runs": func(h *harbor, c cargo) (cargo, error) {
		h.must(ferry.Start(h.ctx, "1", c).Err())
		h.restart()
		for in, err := range ferry.Runs(h.ctx, pawl.Query{Values: len(c) > 4<<20}) {
			h.must(err)
			return cargoIn(in.Value)
		}
		return "", nil
	},
	"page of runs": func(h *harbor, c cargo) (cargo, error) {
		h.must(cmp.Or(ferry.Start(h.ctx, "1", c).Err(), ferry.Start(h.ctx, "2", c).Err()))
		h.restart()
		page, err := ferry.Page(h.ctx, pawl.Query{Values: true})
		if h.must(err); (len(page.Runs) == 1) != (len(c) > 4<<20) {
			return "", fmt.Errorf("the page has %d runs", len(page.Runs))
		}
		return page.Runs[0].Result, sameCargo(page.Runs[0].Input, c)
	},
	"buffered event": func(h *harbor, c cargo) (cargo, error) {
		h.must(offerCargo(h, c))
		h.restart()
		for o, err := range h.app.Admin().Offers(h.ctx, pawl.QuestionQuery{}) {
			h.must(err)
			return cargoIn(o.Value)
		}
		return "", nil
	},
	"answer": inReplay(receiveCargo, func(h *harbor, c cargo) error { return pawl.Answer(h.ctx, voyage.Ref("1"), "cargo", c) }),
	"settlement": inReplay(func(ctx context.Context, _ cargo) (cargo, error) {
		return pawl.Act(ctx, "ask", func(context.Context) (cargo, error) { return "", io.ErrUnexpectedEOF }, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Second})
	}, func(h *harbor, c cargo) error {
		s := probe.Worker(h.app).Session()
		id := s.Origin().RunID(engine.Actor{Type: string(voyage), ID: "1"})
		in, err := s.Operator().Invocation(h.ctx, id)
		h.must(err)
		return s.Operator().Settle(h.ctx, id, engine.Settlement{Step: "ask", Seen: in.Doubts[0].Seen, Outcome: &engine.Outcome{Value: []byte(`"` + c + `"`)}})
	}),
	"rehearsal": func(h *harbor, c cargo) (cargo, error) {
		h.moored(c)
		return c, h.rehearsed(pawl.RehearseOptions{})
	},
	"saved run": func(h *harbor, c cargo) (cargo, error) {
		file, answer := filepath.Join(h.TempDir(), "run.json"), httptest.NewRecorder()
		request := httptest.NewRequestWithContext(h.Context(), http.MethodGet, "/v1/invocations/"+h.moored(c).ID()+"/saved", nil)
		h.app.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" })).ServeHTTP(answer, request)
		h.must(os.WriteFile(file, answer.Body.Bytes(), 0o600))
		return c, h.rehearsed(pawl.RehearseOptions{File: file})
	},
	"check": func(h *harbor, c cargo) (cargo, error) {
		h.must(cmp.Or(pawl.Tell(h.ctx, mainQuay, (*quay).Keep, c), pawl.Tell(h.ctx, mainQuay, (*quay).Keep, c, pawl.After(time.Hour))))
		h.restart()
		return c, h.app.Check(h.ctx)
	},
	"conversion": func(h *harbor, c cargo) (cargo, error) {
		type fields struct {
			Last cargo `pawl:"last"`
		}
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Keep, c+"!"))
		<-time.After(time.Minute)
		h.options = []pawl.TypeOption{pawl.Convert(2, func(old fields) (fields, error) {
			if len(old.Last) == 0 {
				return old, errors.New("the field is empty")
			}
			return fields{old.Last[:len(old.Last)-1]}, nil
		})}
		h.must(pawl.Tell(h.ctx, mainQuay, (*quay).Echo, "converts", pawl.After(time.Hour)))
		return h.kept()
	},
}

func TestLargeValuesReachEachReader(t *testing.T) { passCargo(t, cargoReaders) }
