package v1

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// EventKey is one write of an Event. It has values only with values=true.
type EventKey struct {
	Key     string          `json:"key"`
	Entry   *string         `json:"entry,omitempty"` // of a map
	Removed bool            `json:"removed,omitempty"`
	Value   json.RawMessage `json:"value,omitempty"`
	Old     json.RawMessage `json:"old,omitempty"` // if the same request has read the write before

	ValueLarge *Large `json:"value_large,omitempty"`
	OldLarge   *Large `json:"old_large,omitempty"`
}

func keysOf(e *engine.Event) (keys []EventKey) {
	for _, c := range e.Changes {
		k := EventKey{Key: c.Field, Removed: c.Op != engine.Put}
		k.Value, k.ValueLarge = view.Show(c.Value, view.MostShown)
		k.Old, k.OldLarge = view.Show(c.Old, view.MostShown)
		if c.InMap {
			k.Entry = &c.Entry
		}
		keys = append(keys, k)
	}
	return keys
}

// latestEvents serves GET /v1/events:latest. It looks further back until it has enough events: up
// to 20,000 records, or with deep=true through the whole journal.
func (h *Handler) latestEvents(w http.ResponseWriter, r *http.Request) error {
	f, err := eventFilter(r)
	if err != nil {
		return err
	}
	n, err := limit(r)
	if err != nil {
		return err
	}
	deep, err := flag(r.URL.Query().Get, "deep")
	if err != nil {
		return err
	}
	logs, err := eventLogs(r.Context(), h.rt.Session(), f.ID)
	if err != nil {
		return err
	}
	lists := make([][]engine.Event, len(logs))
	err = readLogs(r.Context(), h.rt.Session(), logs, func(ctx context.Context, shard int) (err error) {
		f := f
		f.Until = logs[shard].last
		for _, f.Back = range []int{2 * n, 20_000, 0} {
			if err != nil || len(lists[shard]) == n || f.Back == 0 && !deep {
				break
			}
			lists[shard], err = lastEvents(ctx, logs[shard].op, f, shard, n)
		}
		return err
	})
	if err != nil {
		return err
	}
	return respond(w, http.StatusOK, Page[Event]{Items: newestOf(lists, endOf(logs), n)})
}

// newestOf merges the last events of the shards, and returns at most n, the newest first. It changes the lists, and the place behind them.
func newestOf(lists [][]engine.Event, place eventPlace, n int) []Event {
	out := []Event{}
	for len(out) < n {
		var newest *engine.Event
		shard := 0
		for i, list := range lists {
			if len(list) > 0 && (newest == nil || list[len(list)-1].Time.After(newest.Time)) {
				newest, shard = &list[len(list)-1], i
			}
		}
		if newest == nil {
			break
		}
		place[shard] = eventPosition{at: newest.At, n: newest.N}
		out = append(out, *eventOf(newest, shard, place))
		lists[shard], place[shard] = lists[shard][:len(lists[shard])-1], before(newest)
	}
	return out
}

// lastEvents returns the last n events of a tail that ends.
func lastEvents(ctx context.Context, op engine.Operator, f engine.EventFilter, shard, n int) (last []engine.Event, err error) {
	tail, err := op.Tail(ctx, 0, f)
	if err != nil {
		return nil, err
	}
	defer tail.Close()
	for {
		events, err := tail.Next(ctx)
		switch {
		case errors.Is(err, io.EOF):
			return last, nil
		case err != nil:
			return nil, err
		}
		events = slices.DeleteFunc(events, func(e engine.Event) bool {
			return f.Type == "" && topics.IsReserved(e.Actor.Type) || isRepeated(&e, shard)
		})
		for i := range events {
			events[i].Changes = shortChanges(events[i].Changes)
		}
		last = append(last, events...)
		last = slices.Delete(last, 0, max(0, len(last)-n))
	}
}

// shortChanges replaces each value that a report would not have by a reference, which has its size and its beginning. A list may
// have a thousand events, each with many values.
func shortChanges(changes []engine.Change) []engine.Change {
	changes = slices.Clone(changes)
	for i := range changes {
		for _, value := range []*[]byte{&changes[i].Value, &changes[i].Old} {
			if len(*value) > report.MostValue && !large.Is(*value) {
				*value = large.Describe(*value).Encode()
			} else {
				*value = slices.Clone(*value) // it may be part of a large record
			}
		}
	}
	return changes
}
