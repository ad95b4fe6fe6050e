package leader_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// acts returns the audit trail of the shards that answer, the newest act first.
func (n *node) acts() []audit.Act {
	n.f.t.Helper()
	var page v1.Page[audit.Act]
	if w := n.get("/v1/audit"); json.Unmarshal(w.Body.Bytes(), &page) != nil || len(page.Items) == 0 {
		n.f.t.Fatalf("the audit trail is %s", w.Body)
	}
	return page.Items
}

func TestAnErasureThatLacksAShardShowsNothingAsErased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		n := f.start(leader.Yes)
		f.answers(n, allShards, "at first")
		actor := "/v1/actors/Wallet/" + groupIn(0, farmShards, 0)
		n.request(http.MethodPost, actor+"/unpause", "", "true", time.Second)
		f.setDown(1, true)
		time.Sleep(5 * time.Second)

		for _, partial := range []string{"true", ""} { // the second client waits, and gives up
			began := time.Now()
			w := n.request(http.MethodPost, actor+"/erase", "", partial, 20*time.Second)
			isRefused := w.Code == http.StatusServiceUnavailable && strings.Contains(w.Body.String(), "do not answer: 2, 3") && time.Since(began) < time.Second
			if partial != "" && !isRefused {
				t.Errorf("the erasure ends after %v with %d: %s", time.Since(began), w.Code, w.Body)
			}
			if act := n.acts()[0]; act.Action != "erase" || act.Status != audit.Failed {
				t.Errorf("the trail has %+v", act)
			}
		}
		for _, act := range n.acts() {
			if act.Objects[0].Erased != "" {
				t.Errorf("nothing is erased, and the trail has %+v", act)
			}
		}

		time.AfterFunc(5*time.Second, func() { f.setDown(1, false) })
		if w := n.request(http.MethodPost, actor+"/erase", "", "", time.Minute); w.Code != http.StatusOK {
			t.Fatalf("an erasure that waits for the shard ends with %d: %s", w.Code, w.Body)
		}
		for _, act := range n.acts() {
			if act.Objects[0].ID != "" {
				t.Errorf("after the erasure the trail has %+v", act)
			}
		}
	})
}

// The shards go away before the act, or at some moment during it. The actor's own shard answers.
func TestNoActOnAHealthyShardHangsOrClaimsTooMuch(t *testing.T) {
	t.Setenv("PAWL_APP_VERSION", "v1")
	actor := "/v1/actors/Wallet/" + groupIn(0, farmShards, 0)
	for _, c := range []struct{ method, path, body string }{
		{"POST", actor + "/erase", ""},
		{"DELETE", actor, ""},
		{"POST", "/v1/actors:purge", fmt.Sprintf(`{"type":"Wallet","ids":[%q,%q]}`, groupIn(0, farmShards, 0), groupIn(3, farmShards, 0))},
		{"POST", actor + "/pause", ""},
		{"POST", actor + "/deactivate", ""},
		{"POST", actor + "/cancel", "{}"},
		{"PUT", actor + "/state/coins", "5"},
		{"PUT", actor + "/reminders/daily", `{"method":"Add","every":"24h"}`},
		{"PUT", "/v1/limits/bank", `{"paused":true}`},
		{"POST", "/v1/releases/v1/use", ""},
		{"POST", "/v1/releases/v1/unbar", ""},
		{"POST", "/v1/invocations:retry", `{"filter":{"type":"Wallet"}}`},
	} {
		t.Run(c.method+strings.ReplaceAll(c.path, "/", " "), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFarm(t)
				f.start(leader.Yes)
				n := f.start(leader.No) // its messages take time
				for _, after := range []time.Duration{-5000, 0, 5, 7, 9, 13, 21} {
					f.answers(n, allShards, "between two outages")
					time.Sleep(2 * time.Second) // the shards record which messages have arrived
					down := time.AfterFunc(after*time.Millisecond, func() { f.setDown(1, true) })
					time.Sleep(-after * time.Millisecond)
					began := time.Now()
					w := n.request(c.method, c.path, c.body, "true", time.Minute)
					if down.Stop(); time.Since(began) > 20*time.Second {
						t.Fatalf("with an outage after %d ms the act hangs: %s", after, w.Body)
					}
					f.setDown(1, false)
					f.answers(n, []int{3}, "after an outage")
					act, answer := n.acts()[0], w.Body.String()
					if w.Code >= 400 && act.Status == audit.Done || strings.Contains(answer, "has changed nothing") && act.Status != audit.Failed {
						t.Errorf("with an outage after %d ms the answer is %s, and the trail has %+v", after, answer, act)
					}
					n.request(http.MethodPost, actor+"/unpause", "", "true", time.Second)
				}
			})
		})
	}
}
