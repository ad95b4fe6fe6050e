//go:build systems

package kafka_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// withACLs are the settings of a broker that allows all that no ACL mentions.
var withACLs = []string{"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"}

// withoutHistory returns the URL of a new topic whose history the user may neither create nor write until allow is called.
func withoutHistory(t *testing.T, k *servers.Kafka, r *servers.Redis, topic string) (url string, allow func()) {
	a := admin(t, k.Brokers())
	denial := kadm.NewACLs().Topics(topic + ".history").ResourcePatternType(kadm.ACLPatternLiteral).Deny("User:ANONYMOUS").DenyHosts("*").Operations(kadm.OpAll)
	if created, err := a.CreateACLs(t.Context(), denial); err != nil || created[0].Err != nil {
		t.Fatal(created, err)
	}
	return "kafka://" + k.Brokers() + "?single=yes&topic=" + topic + "&redis=" + r.URL() + leadertest.Trimming, func() {
		if _, err := a.DeleteACLs(t.Context(), denial); err != nil {
			t.Fatal(err)
		}
	}
}

func get(s *leadertest.Site, path string) string {
	r, w := httptest.NewRequestWithContext(context.Background(), http.MethodGet, "http://localhost"+path, http.NoBody), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	s.App.Console(login.Anyone).ServeHTTP(w, r)
	return w.Body.String()
}

func awaitFinding(s *leadertest.Site, text string) {
	s.Await("the finding "+text, func() bool { return strings.Contains(get(s, "/v1/components"), text) })
}

func historyAway(t *testing.T, k *servers.Kafka, r *servers.Redis) {
	url, allow := withoutHistory(t, k, r, "late")
	s := leadertest.Open(t, url, 1)
	s.Logs("cannot keep its history")
	leadertest.Finds(t, url, "history topic", engine.Warning, "the user lacks rights")
	awaitFinding(s, "the journal keeps")
	allow()
	s.Await("the end of the finding", func() bool { return !strings.Contains(get(s, "/v1/components"), "the journal keeps") })
	s.AwaitTrim()
	s.Pause()
	calls, err := s.Add("0")
	s.Must(err)
	s.Remembers("0", calls)
}

func historyAwayForTooLong(t *testing.T, k *servers.Kafka, r *servers.Redis) {
	url, _ := withoutHistory(t, k, r, "never")
	s := leadertest.Open(t, url+"&history_bytes=100KiB", 1)
	awaitFinding(s, "it lacks")
	s.AwaitTrim()
	s.Start("")
	s.Leader().Kill()
	s.Works()
	var kept report.Retention
	if s.Must(json.Unmarshal([]byte(get(s, "/v1/history")), &kept)); len(kept.Holes) != 1 || kept.Holes[0].To.Before(kept.Holes[0].From) {
		t.Errorf("the next keeper reports %+v", kept)
	}
}
