//go:build systems

package kafka_test

import (
	"crypto/rand"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	_ "github.com/pawl-go/pawl/engine/kafka"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

var long = flag.Bool("long", false, "run the tests with three brokers, and with an outage of a minute")

func TestMain(m *testing.M) { leadertest.Main(m) }

// emptyURL names a topic that does not exist yet.
func emptyURL(k *servers.Kafka, redis string) string {
	return "kafka://" + k.Brokers() + "?single=yes&topic=" + rand.Text() + "&redis=" + redis
}

func admin(t *testing.T, brokers string) *kadm.Client {
	a, err := kadm.NewOptClient(kgo.SeedBrokers(strings.Split(brokers, ",")...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.Close)
	return a
}

// TestRealServers has all tests that need one real broker, since it takes long to start.
func TestRealServers(t *testing.T) {
	k, r := rig.Kafka(t, 1, withACLs...), rig.Redis(t)
	empty := func(*testing.T) string { return emptyURL(k, r.URL()) }
	t.Run("broker killed", func(t *testing.T) {
		s := leadertest.Open(t, empty(t), 2)
		k.Kill(0)
		if *long {
			time.Sleep(time.Minute)
		}
		s.Must(k.Start(0))
		s.Start("") // waits for the broker
		s.Check()
	})
	t.Run("doctor", func(t *testing.T) {
		url := empty(t)
		leadertest.Finds(t, url, "topic", engine.Warning, "the first process")
		leadertest.Open(t, url, 1).Check()
		found := leadertest.Examine(t, url)
		for _, check := range []string{"topic", "replication", "retention", "rights", "eviction", "memory", "persistence", "clocks", "state", "index", "log"} {
			if f, ok := found[check]; !ok || f.Level != engine.Fine {
				t.Errorf("%s: %+v", check, f)
			}
		}
	})
	t.Run("history in a topic of its own", func(t *testing.T) {
		s, a := leadertest.Open(t, "kafka://"+k.Brokers()+"?single=yes&topic=past&history_bytes=1&redis="+r.URL()+leadertest.Trimming, 1), admin(t, k.Brokers())
		s.Await("history that was written and trimmed", func() bool {
			starts, _ := a.ListStartOffsets(t.Context(), "past.history")
			return starts["past.history"][0].Offset > 0
		})
		s.Check()
	})
	t.Run("history away", func(t *testing.T) { historyAway(t, k, r) })
	t.Run("history away for too long", func(t *testing.T) { historyAwayForTooLong(t, k, r) })
	t.Run("topic with the default settings", func(t *testing.T) {
		if _, err := admin(t, k.Brokers()).CreateTopic(t.Context(), 1, 1, nil, "pawl.test"); err != nil {
			t.Fatal(err)
		}
		url := "kafka://" + k.Brokers() + "?redis=" + r.URL()
		leadertest.Rejects(t, url+"&single=yes", "set retention.ms=-1")
		leadertest.Rejects(t, url, "set min.insync.replicas=2")
	})
	t.Run("Conformance", func(t *testing.T) {
		leadertest.Conformance(t, func(t *testing.T) leader.System { return leadertest.System(t, empty(t)) })
	})
	t.Run("BadDays", func(t *testing.T) { leadertest.BadDays(t, empty) })
	t.Run("encrypted Conformance", func(t *testing.T) {
		leadertest.EncryptedConformance(t, func(t *testing.T) leader.System { return leadertest.System(t, empty(t)) })
	})
	t.Run("encrypted BadDays", func(t *testing.T) {
		leadertest.BadDays(t, func(t *testing.T) string { return empty(t) + "&encryption_key_file=" + leadertest.KeyFile(t) })
	})
	t.Run("sixty workers", func(t *testing.T) {
		leadertest.Crowd(t, empty(t), k.Brokers(), strings.TrimPrefix(r.URL(), "redis://"))
	})
	t.Run("Redis", func(t *testing.T) { redisDays(t, k) })
}

func TestLeaderKilled(t *testing.T) {
	if !*long {
		t.Skip("three brokers run with -long")
	}
	k, r := rig.Kafka(t, 3), rig.Redis(t)
	url := "kafka://" + k.Brokers() + "?redis=" + r.URL()
	s := leadertest.Open(t, url, 2)
	known, err := admin(t, k.Brokers()).Metadata(t.Context(), "pawl.test")
	s.Must(err)
	k.Kill(int(known.Topics["pawl.test"].Partitions[0].Leader) - 1)
	s.Works()
	leadertest.Finds(t, url, "replication", engine.Warning, "bring the others back")
	s.Leader().Kill()
	s.Check()
}
