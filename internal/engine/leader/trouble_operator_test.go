package leader_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// eventsIn returns the shards of the events of a stream, in rising order, and its last position.
func eventsIn(t *testing.T, w *httptest.ResponseRecorder) (shards []int, position string) {
	t.Helper()
	for line := range strings.SplitSeq(w.Body.String(), "\n") {
		switch field, value, _ := strings.Cut(line, ": "); field {
		case "id":
			position = value
		case "data":
			var e v1.Event
			if err := json.Unmarshal([]byte(value), &e); err == nil && e.Shard != nil {
				shards = append(shards, *e.Shard)
			}
		}
	}
	slices.Sort(shards)
	return shards, position
}

func TestNoPositionSkipsTheEventsOfAMissingShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const outcomes = "?type=Wallet&event=outcome"
		f := newFarm(t)
		n := f.start(leader.Yes)
		behind := func(position string, want ...int) (last string) {
			t.Helper()
			w := n.get("/v1/events" + outcomes + "&follow=false&after=" + position)
			shards, last := eventsIn(t, w)
			if w.Code != http.StatusOK || !slices.Equal(shards, want) {
				t.Fatalf("behind %q are events of the shards %v, want %v: status %d, %s", position, shards, want, w.Code, w.Body)
			}
			return last
		}
		f.answers(n, allShards, "at first")
		first := behind("0", 0, 1, 2, 3)
		f.answers(n, allShards, "a second time")
		f.setDown(1, true)
		time.Sleep(5 * time.Second)

		second := behind(first, 0, 1)
		var latest v1.Page[v1.Event]
		if w := n.get("/v1/events:latest" + outcomes); json.Unmarshal(w.Body.Bytes(), &latest) != nil || len(latest.Items) != 4 {
			t.Fatalf("the latest events are %s", w.Body)
		}
		follow := func(after string) <-chan *httptest.ResponseRecorder {
			ended := make(chan *httptest.ResponseRecorder, 1)
			go func() { ended <- n.request(http.MethodGet, "/v1/events"+outcomes+after, "", "true", 20*time.Second) }()
			return ended
		}
		resumed, fresh := follow("&after="+first), follow("")
		time.Sleep(time.Second)
		f.answers(n, []int{0}, "during the outage")
		f.setDown(1, false)
		f.answers(n, []int{3}, "after the outage")

		// Without a position of its own, a missing shard begins with its oldest event.
		for w, want := range map[*httptest.ResponseRecorder][]int{<-resumed: {0, 0, 1, 2, 3, 3}, <-fresh: {0, 2, 2, 3, 3, 3}} {
			shards, last := eventsIn(t, w)
			if missing := w.Header().Get(v1.HeaderMissingShards); !slices.Equal(shards, want) || missing != "2, 3" {
				t.Errorf("a stream lacks the shards %q, and has events of %v, want %v", missing, shards, want)
			}
			behind(last)
		}
		behind(second, 0, 2, 3, 3)
		behind(latest.Items[0].Position, 0, 2, 2, 3, 3, 3)
	})
}

func TestABulkCommandThatNeedsAMissingShardChangesNothing(t *testing.T) {
	t.Setenv("PAWL_APP_VERSION", "v1")
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t)
		n := f.start(leader.Yes)
		f.answers(n, allShards, "at first")
		var groups, ids []string
		for shard := range farmShards {
			groups = append(groups, groupIn(shard, farmShards, 0))
			if err := pawl.Tell(n.ctx, wallet(groups[shard]+":later"), (*Wallet).Add, 1, pawl.At(time.Now().Add(time.Hour))); err != nil {
				t.Fatal(err)
			}
			var p v1.Page[v1.Invocation]
			if w := n.get("/v1/invocations?type=Wallet&id=" + groups[shard] + ":later"); json.Unmarshal(w.Body.Bytes(), &p) != nil || len(p.Items) != 1 {
				t.Fatalf("the delayed tells are %s", w.Body)
			}
			ids = append(ids, p.Items[0].ID)
		}
		post := func(path, body string, status int, text string) {
			t.Helper()
			began := time.Now()
			w := n.request(http.MethodPost, path, body, "true", 5*time.Second)
			if took := time.Since(began); w.Code != status || !strings.Contains(w.Body.String(), text) || took > time.Second {
				t.Errorf("POST %s %s: status %d after %v, want %d and %q in %s", path, body, w.Code, took, status, text, w.Body)
			}
		}
		f.setDown(1, true)
		time.Sleep(5 * time.Second)

		for _, c := range [][3]string{
			{"/v1/invocations:cancel", `{"filter":{"type":"Wallet"}}`, "do not answer: 2, 3"},
			{"/v1/invocations:cancel", `{"filter":{"type":"Wallet"},"dry_run":true}`, "do not answer: 2, 3"},
			{"/v1/invocations:redo", `{"filter":{"type":"Wallet"}}`, "do not answer: 2, 3"},
			{"/v1/invocations:cancel", fmt.Sprintf(`{"ids":[%q,%q]}`, ids[0], ids[3]), "it does not answer"},
			{"/v1/invocations:cancel", fmt.Sprintf(`{"ids":[%q],"soft":true}`, ids[0]), "do not answer: 2, 3"},
			{"/v1/actors:purge", `{"type":"Wallet","older":"1s"}`, "do not answer: 2, 3"},
			{"/v1/actors:purge", fmt.Sprintf(`{"type":"Wallet","ids":["%s:later",%q]}`, groups[0], groups[3]), "do not answer: "},
			{"/v1/releases/v1/use", "", "do not answer: 2, 3"},
			{"/v1/releases/v1/bar", "", "do not answer: 2, 3"},
		} {
			post(c[0], c[1], http.StatusServiceUnavailable, c[2])
		}
		n.shows("/v1/releases", "2, 3", `"barred":false`)

		// Commands that need no missing shard end, also with a refusal.
		ofGroup := fmt.Sprintf(`{"filter":{"type":"Wallet","prefix":"%s:"}`, groups[1])
		post("/v1/invocations:cancel", ofGroup+`,"dry_run":true}`, http.StatusOK, ids[1])
		post("/v1/invocations:resume", fmt.Sprintf(`{"ids":[%q]}`, ids[1]), http.StatusOK, `"refused"`)
		post("/v1/invocations:redo", fmt.Sprintf(`{"ids":[%q]}`, ids[1]), http.StatusOK, `"refused"`)
		post("/v1/invocations/"+ids[1]+"/resume", "{}", http.StatusConflict, "it is scheduled")
		post("/v1/invocations:cancel", ofGroup+"}", http.StatusOK, `"items":[{"id":"`+ids[1])

		// A client that has not asked for a refusal waits.
		time.AfterFunc(5*time.Second, func() { f.setDown(1, false) })
		var acted v1.Acted
		w := n.request(http.MethodPost, "/v1/invocations:cancel", `{"filter":{"type":"Wallet"}}`, "", 20*time.Second)
		if json.Unmarshal(w.Body.Bytes(), &acted) != nil || len(acted.Items) != farmShards-1 {
			t.Errorf("a cancel of the remaining tells has the status %d: %s", w.Code, w.Body)
		}
	})
}
