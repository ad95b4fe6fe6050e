package audit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// shard is the state of one actor in memory.
type shard struct {
	engine.Session // other methods panic
	state          map[engine.Key][]byte
	hangs          bool // it applies a write, and does not confirm it
	err            error
}

type shardOperator struct {
	engine.Operator
	*shard
}

func (s *shard) Operator() engine.Operator { return shardOperator{shard: s} }

func (o shardOperator) Write(ctx context.Context, _ engine.Actor, writes []engine.Write) error {
	if o.err != nil {
		return o.err
	}
	for _, w := range writes {
		if o.state[w.Key] = w.Value; w.Op == engine.Delete {
			delete(o.state, w.Key)
		}
	}
	if o.hangs {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (s *shard) Lookup(_ context.Context, _ engine.Actor, k engine.Key) ([]byte, bool, error) {
	return s.state[k], s.state[k] != nil, nil
}

func (s *shard) Scan(_ context.Context, _ engine.Actor, field, from string, limit int) (fields []engine.Field, _ error) {
	for k, v := range s.state {
		if k.Field == field && k.Entry >= from {
			fields = append(fields, engine.Field{Key: k, Value: v})
		}
	}
	slices.SortFunc(fields, func(a, b engine.Field) int { return strings.Compare(a.Entry, b.Entry) })
	return fields[:min(limit, len(fields))], nil
}

type sharded struct {
	engine.Session
	all []*shard
}

func newSharded(n int) *sharded {
	s := &sharded{}
	for range n {
		s.all = append(s.all, &shard{state: map[engine.Key][]byte{}})
	}
	return s
}

func (s *sharded) Shards() (all []engine.Session) {
	for _, x := range s.all {
		all = append(all, x)
	}
	return all
}

var noon = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

func listAll(t *testing.T, s engine.Session, q Query) (all []Act) {
	t.Helper()
	for q.Limit = 50; ; {
		page, next, err := List(t.Context(), s, q)
		if err != nil {
			t.Fatal(err)
		}
		if all, q.Cursor = append(all, page...), next; next == "" {
			return all
		}
	}
}

func TestActorsStayThoseOfTheirShardsInARestore(t *testing.T) {
	for from := 1; from <= engine.MostShards; from++ {
		for to := from; to <= engine.MostShards; to += from {
			for i := range from {
				if a := Actor(i, from); Actor(a.Shard(to), to) != a {
					t.Errorf("%v of %d shards is not read among %d", a, from, to)
				}
			}
		}
	}
}

func TestOneShardIsEnough(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, w, a := newSharded(3), &Writer{}, New("cancel", noon)
		full := errors.New("no space left")
		s.all[0].hangs, s.all[1].err = true, full
		intent := w.Write(t.Context(), s, a)
		a.End(Done, "", noon)
		if err := errors.Join(intent, w.Write(t.Context(), s, a)); err != nil { // it does not try the first shard again
			t.Fatal(err)
		}
		if all, open := listAll(t, s, Query{}), listAll(t, s, Query{Statuses: []Status{Unknown}}); decode(a.ID, s.all[0].state[actKey(a.ID)]).Status != Unknown || len(all) != 1 || all[0].Status != Done || open != nil {
			t.Errorf("the trail has %v, and as unknown %v", all, open)
		}
		s.all[0].err, s.all[2].err = full, full
		if err := w.Write(t.Context(), s, a); !errors.Is(err, full) {
			t.Errorf("without a shard: %v", err)
		}
	})
}

// Three times pageSize acts in two shards, a minute apart, on the carts 0 to 2.
func manyActs(t *testing.T) *sharded {
	s := newSharded(2)
	for i := range 3 * pageSize {
		a := New("cancel", noon.Add(time.Duration(i)*time.Minute))
		a.Objects, a.Details["reason"] = []Object{{Type: "Cart", ID: fmt.Sprint("ann\xff", i%3)}}, "she has called"
		if err := s.all[min(i%5, 1)].Operator().Write(t.Context(), engine.Actor{}, a.Writes()); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestListMergesPagesOfShards(t *testing.T) {
	s := manyActs(t)
	for _, tc := range []struct {
		q    Query
		want int
	}{
		{Query{}, 3 * pageSize},
		{Query{Type: "Cart", ID: "ann\xff1"}, pageSize},
		{Query{Since: noon.Add(10 * time.Minute), Until: noon.Add(20 * time.Minute)}, 10},
		{Query{Type: "Cart", ID: "ann\xff0", Until: noon.Add(4 * time.Minute)}, 2},
		{Query{Since: noon.AddDate(-1000, 0, 0), Until: noon.AddDate(1000, 0, 0)}, 3 * pageSize},
	} {
		all := listAll(t, s, tc.q)
		if len(all) != tc.want || !slices.IsSortedFunc(all, func(a, b Act) int { return b.Time.Compare(a.Time) }) {
			t.Errorf("%+v: %d acts, want %d, the newest first", tc.q, len(all), tc.want)
		}
	}
}

func TestForgetKeepsTheActsWithoutTheID(t *testing.T) {
	s, ann := manyActs(t), engine.Actor{Type: "Cart", ID: "ann\xff1"}
	if err := Forget(t.Context(), s, ann); err != nil {
		t.Fatal(err)
	}
	masked := 0
	for _, a := range listAll(t, s, Query{}) {
		if o := a.Objects[0]; strings.HasSuffix(o.ID, "1") || (o.ID == "") != (a.Details["reason"] == "") {
			t.Fatalf("the trail has %+v", a)
		} else if o.Erased != "" {
			masked++
		}
	}
	if found := listAll(t, s, Query{Type: ann.Type, ID: ann.ID}); masked != pageSize || len(found) != pageSize {
		t.Errorf("%d acts are masked, and the id finds %d, want %d", masked, len(found), pageSize)
	}
	for _, x := range s.all {
		err := Expire(noon.AddDate(1, 0, 0),
			func(field, from string, limit int) ([]engine.Field, error) {
				return x.Scan(t.Context(), engine.Actor{}, field, from, limit)
			},
			func(writes []engine.Write) error { return x.Operator().Write(t.Context(), engine.Actor{}, writes) })
		if err != nil || len(x.state) > 0 {
			t.Errorf("after their time %d entries are left: %v", len(x.state), err)
		}
	}
}

func TestActsAreBounded(t *testing.T) {
	for _, id := range []string{"", strings.Repeat("\x01", 2*longestName)} {
		a := New("purge", noon)
		for i := range 5000 {
			a.Objects, a.Details[fmt.Sprint(i, id)] = append(a.Objects, Object{Type: "Cart", ID: fmt.Sprint(i, id)}), id
		}
		value := a.Writes()[0].Value
		if b := decode(a.ID, value); len(value) > largestAct || len(b.Objects) > mostObjects || len(b.Objects)+b.More != 5000 || len(a.Objects) != 5000 {
			t.Errorf("%d bytes with %d objects and %d more", len(value), len(b.Objects), b.More)
		}
	}
}

func TestLeftActsAreCollectedOnce(t *testing.T) {
	dir, s, a := t.TempDir(), newSharded(2), New("accept-loss", noon)
	intent := Leave(dir, a)
	a.End(Done, "", noon)
	s.all[0].err, s.all[1].err = engine.ErrUnavailable, engine.ErrUnavailable
	if err := errors.Join(intent, Leave(dir, a)); err != nil || Collect(t.Context(), s, dir) == nil {
		t.Fatalf("an engine that records nothing has collected the act: %v", err)
	}
	s.all[1].err = nil
	err := Collect(t.Context(), s, dir)
	left, _ := os.ReadDir(dir)
	if all := listAll(t, s, Query{}); err != nil || len(left) > 0 || len(all) != 1 || all[0].Status != Done {
		t.Errorf("the trail has %v, and the directory %v: %v", all, left, err)
	}
}

func FuzzDecode(f *testing.F) {
	a := New("purge", noon)
	a.Objects = []Object{{Type: "Cart", Erased: "1"}, {Type: "Cart", ID: "ann"}}
	f.Add(a.ID, a.Writes()[0].Value)
	f.Add("x", []byte("1"))
	f.Fuzz(func(t *testing.T, id string, value []byte) {
		a := decode(id, value)
		if _, err := json.Marshal(a); a.ID != id || err != nil {
			t.Errorf("%q is the act %s %s with the details %v: %v", value, a.ID, a.Summary(), slices.Collect(maps.Keys(a.Details)), err)
		}
	})
}
