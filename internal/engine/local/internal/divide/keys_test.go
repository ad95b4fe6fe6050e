package divide_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestKeyIsFoundInTheShardOfItsFirstActor(t *testing.T) {
	t.Parallel()
	first, ended, open := tenantIn(0), tenantIn(1), tenantIn(2)
	forward := func(s *shop, to, key string) (string, error) {
		return pawl.Call(s.ctx, desk(first), (*Desk).Forward, to, pawl.Key(key))
	}
	var openID string
	work := func(s *shop) {
		_, err := forward(s, ended, "ended")
		must(t, err)
		s.pause(open)
		s.tell(first, (*Desk).Forward, open, pawl.Key("open"))
		openID = s.has("Desk", open, pawl.StatusQueued)
	}
	whole := copyAfter(t, work)
	four := divided(t, whole, 4)
	for i := range four {
		four[i] = exported(t, restored(t, "shop", four[i]))
	}
	for _, part := range []records{four[0], divided(t, joined(four), 8)[0]} {
		url := restored(t, "shop", part)
		s := openShop(t, url, true)
		if out, err := forward(s, ended, "ended"); out != "arrived;" {
			t.Error(out, err)
		}
		if _, err := forward(s, open, "ended"); !errors.Is(err, pawl.ErrKeyReused) {
			t.Error(err)
		}
		s.tell(first, (*Desk).Forward, open, pawl.Key("open"))
		if _, err := forward(s, open, "open"); !pawl.OutcomeUnknown(err) || !strings.Contains(err.Error(), openID) {
			t.Error(err)
		}
		for in := range s.Admin().Invocations(s.ctx, pawl.Query{}) {
			t.Errorf("the shard lists %+v", in)
		}
		_, err := s.Admin().Erase(s.ctx, "Desk", ended)
		must(t, err)
		if out, err := forward(s, ended, "ended"); !errors.Is(err, pawl.ErrNotFound) {
			t.Error("after an erasure: ", out, err)
		}
		if diary := s.diary(first, ""); diary != "forwarded;forwarded;" {
			t.Error(diary)
		}
		must(t, s.Close())
	}
	const brief = "&keys=1s&retain=1s"
	url := newURL(t) + brief
	s := openShop(t, url, false)
	work(s)
	must(t, s.Close())
	s = openShop(t, restored(t, "shop", divided(t, exported(t, url), 4)[0])+brief, true)
	s.until("the end of the key", func() bool {
		_, err := forward(s, first, "ended")
		return err == nil
	})
	if _, err := forward(s, open, "open"); !pawl.OutcomeUnknown(err) {
		t.Error("the key of an open invocation has lapsed: ", err)
	}
}
