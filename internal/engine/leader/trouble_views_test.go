package leader_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// get asks a node for a view that may have gaps, and gives it five seconds.
func (n *node) get(path string) *httptest.ResponseRecorder {
	return n.request(http.MethodGet, path, "", "true", 5*time.Second)
}

// request sends a request with a value of v1.HeaderPartial, and gives it some time.
func (n *node) request(method, path, body, partial string, within time.Duration) *httptest.ResponseRecorder {
	ctx, cancel := context.WithTimeout(n.ctx, within)
	defer cancel()
	r, w := httptest.NewRequestWithContext(ctx, method, "http://localhost"+path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set(v1.HeaderPartial, partial)
	r.Header.Set("Content-Type", "application/json")
	n.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "ann", "operator" })).ServeHTTP(w, r)
	return w
}

// shows fails the test unless a view names the missing shards, and has a text.
func (n *node) shows(path, missing, text string) {
	n.f.t.Helper()
	w := n.get(path)
	if got := w.Header().Get(v1.HeaderMissingShards); w.Code != http.StatusOK || got != missing || !strings.Contains(w.Body.String(), text) {
		n.f.t.Errorf("GET %s: status %d without the shards %q, want %q and %s in\n%.2000s", path, w.Code, got, missing, text, w.Body)
	}
}

func TestViewsNameTheMissingShards(t *testing.T) {
	t.Setenv("PAWL_APP_VERSION", "v1")
	for server, missing := range []string{"0, 1", "2, 3"} {
		t.Run(missing, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFarm(t)
				old := f.start(leader.Yes)
				healthy := groupIn(3-2*server, farmShards, 0)
				f.answers(old, allShards, "at first")
				f.setDown(server, true)
				time.Sleep(5 * time.Second)
				for _, n := range []*node{old, f.start(leader.No)} {
					n.shows("/metrics", "", fmt.Sprintf("pawl_shard_up{shard=\"%d\"} 0\n", 2*server))
					n.shows("/metrics", "", fmt.Sprintf("pawl_shard_keeper{shard=\"%d\"", 3-2*server))
					n.shows("/v1/health/ready", missing, "ready")
					n.shows("/v1/components", missing, `"missing":true`)
					n.shows("/v1/invocations", missing, healthy)
					n.shows("/v1/types", missing, "Wallet")
					for _, path := range []string{"/v1/problems", "/v1/waits", "/v1/questions", "/v1/workflows"} {
						n.shows(path, missing, "")
					}
					n.shows("/v1/events:latest?type=Wallet", missing, healthy)
					n.shows("/v1/events?after=0&follow=false", missing, healthy)
					n.shows("/v1/releases", missing, "v1 may be needed by runs in the shards that do not answer ("+missing+")")
					for _, path := range []string{"/v1/history", "/v1/events:latest?type=Wallet&id=" + groupIn(2*server, farmShards, 0)} {
						if w := n.get(path); w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "shard ") {
							t.Errorf("GET %s needs a missing shard, and has the status %d: %s", path, w.Code, w.Body)
						}
					}
					for _, path := range []string{"/v1/releases", "/v1/events:latest", "/v1/events?after=0&follow=false"} {
						if w := n.request(http.MethodGet, path, "", "", 5*time.Second); w.Code == http.StatusOK {
							t.Errorf("GET %s leaves shards out for a client that has not allowed it: %s", path, w.Body)
						}
					}
				}
			})
		})
	}
}

func TestALimitWaitsForShard0AndSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		first := f.start(leader.Yes)
		f.setDown(0, true)
		first.kill()
		n := f.start(leader.Yes)
		checked := pawl.Go(n.ctx, pawl.Actor[*Card](groupIn(3, farmShards, 0)), (*Card).Check, 0)
		time.Sleep(5 * time.Second)
		for _, path := range []string{"/v1/waits", "/v1/invocations?type=Card"} {
			n.shows(path, "0, 1", "shard 0, which grants the permits of all limits, is unreachable")
		}
		f.setDown(0, false)
		ctx, cancel := context.WithTimeout(n.ctx, 15*time.Second)
		defer cancel()
		if _, err := checked.Wait(ctx); err != nil {
			t.Error(err)
		}
	})
}

// Records of a shard become visible in their order, so the shard of the sender waits with the tell.
func TestATellToAShardThatIsAwayHoldsUpOnlyItsSendersShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		n := f.start(leader.Yes)
		to := groupIn(2, farmShards, 0)
		f.setDown(1, true)
		given := pawl.Go(n.ctx, wallet(groupIn(1, farmShards, 1)), (*Wallet).Give, []string{to})
		time.Sleep(5 * time.Second)
		f.answers(f.start(leader.No), []int{0}, "beside a shard that waits")
		n.shows("/v1/components", "1, 2, 3", "")
		n.shows("/v1/events:latest", "1, 2, 3", "")
		f.setDown(1, false)
		if _, err := given.Wait(n.ctx); err != nil || n.coins(t, to) != 1 {
			t.Errorf("the call returns %v, and the other wallet has %d coins", err, n.coins(t, to))
		}
	})
}

// The effects of a step appear in all shards or in none, so a shard that gets another tell of that step waits too.
func TestATellToAShardThatIsAwayHoldsUpTheOtherReceivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		n := f.start(leader.Yes)
		to := []string{groupIn(0, farmShards, 1), groupIn(2, farmShards, 1)}
		f.setDown(1, true)
		given := pawl.Go(n.ctx, wallet(groupIn(1, farmShards, 1)), (*Wallet).Give, to)
		time.Sleep(5 * time.Second)
		ctx, cancel := context.WithTimeout(n.ctx, 5*time.Second)
		defer cancel()
		if _, err := pawl.Call(ctx, wallet(to[0]), (*Wallet).Add, 0); err == nil {
			t.Error("a receiver answers, while the other tell of the step has not arrived")
		}
		f.setDown(1, false)
		if _, err := given.Wait(n.ctx); err != nil || n.coins(t, to[0]) != 1 || n.coins(t, to[1]) != 1 {
			t.Errorf("the call returns %v, and the wallets have %d and %d coins", err, n.coins(t, to[0]), n.coins(t, to[1]))
		}
	})
}

func TestAGroupThatDominatesIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newFarm(t).start(leader.Yes)
		for _, c := range []struct {
			format string
			calls  int
			warns  bool
		}{{"order-%d", 120, false}, {"order:%d", 300, true}} {
			for i := range c.calls {
				n.coins(t, fmt.Sprintf(c.format, i))
			}
			if body := n.get("/v1/components").Body.String(); strings.Contains(body, `the group \"order\" has`) != c.warns {
				t.Errorf("with ids such as %s: %s", c.format, body)
			}
		}
	})
}
