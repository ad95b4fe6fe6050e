//go:build systems

package main

import (
	"bytes"
	"encoding/json"
	neturl "net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// TestGoldenSystems continues the work that each release has left in testdata/goldensystems. Each
// engine has one estate in a checkpoint, and one behind it.
//
//	postgres.sql   the tables of a killed leader, as pg_dump prints them
//	kafka.json     the records of the topics of another one
//	redis.json     its keys, as DUMP returns them
//	key            from format 47 on: the key of a further schema and topic, and of the copy in backup
func TestGoldenSystems(t *testing.T) {
	t.Parallel()
	rig.EachGolden(t, "testdata/goldensystems", *golden, func(dir string) {
		pg, k := rig.Postgres(t, ""), newGoldenKafka(t)
		writeKeys(t, dir+"/key", newKey())
		for _, url := range goldenURLs(dir, pg.URL()+"?", k.url()) {
			server := goldenLeader(t, url)
			bequeath(t, url+"keeper=no", "saved")
			terminate(server)
			server = goldenLeader(t, url+"checkpoint_every=1h&")
			bequeath(t, url+"keeper=no", "logged")
			if strings.Contains(url, "schema=encrypted") {
				prints(t, v1.ExitDone, "orders", at(url, "backup", dir+"/backup")...)
			}
			server.Kill()
		}
		dumpPostgres(t, pg.URL(), dir)
		k.dump(dir)
	}, func(t *testing.T, dir string) {
		pg, k := rig.Postgres(t, ""), newGoldenKafka(t)
		loadPostgres(t, pg.URL(), dir)
		k.load(dir)
		for _, url := range goldenURLs(dir, pg.URL()+"?", k.url()) {
			goldenLeader(t, url)
			inherit(t, url+"keeper=no", "saved", "logged")
			if strings.Contains(url, "schema=encrypted") {
				prints(t, v1.ExitDone, "orders", "backup", dir+"/backup", "--verify", "--encryption-key-file", dir+"/key")
			}
		}
	})
}

// goldenURLs returns the URLs of the engines in some golden data. They end with ? or &.
func goldenURLs(dir, postgres, kafka string) []string {
	if _, err := os.Stat(dir + "/key"); err != nil {
		return []string{postgres, kafka}
	}
	key := "=encrypted&encryption_key_file=" + neturl.QueryEscape(dir+"/key") + "&"
	return []string{postgres, kafka, postgres + "schema" + key, kafka + "topic" + key}
}

// goldenLeader starts pawl serve on a URL that ends with ? or &. It stops if anything is missing.
func goldenLeader(t *testing.T, url string) *rig.Process {
	p := startGoldenLeader(t, url)
	p.Line("/ui/ tcp=")
	return p
}

// startGoldenLeader is goldenLeader without the wait until the process is ready.
func startGoldenLeader(t *testing.T, url string) *rig.Process {
	return rig.Start(t, "keeper", nil, "pawl", append([]string{"serve", "--app", "orders", "--engine", url + "lost=stop", "--listen", "127.0.0.1:0"}, goldenFlags...)...)
}

func dumpPostgres(t *testing.T, url, dir string) {
	succeeds(t, os.WriteFile(dir+"/postgres.sql", postgresTool(t, "pg_dump", nil, "--no-owner", url), 0o600))
}

func loadPostgres(t *testing.T, url, dir string) {
	dump, err := os.ReadFile(dir + "/postgres.sql")
	succeeds(t, err)
	postgresTool(t, "psql", dump, "--set=ON_ERROR_STOP=1", url)
}

func postgresTool(t *testing.T, name string, in []byte, args ...string) []byte {
	line := servers.AsPostgres(name, args...)
	cmd := exec.CommandContext(t.Context(), line[0], line[1:]...)
	cmd.Dir, cmd.Stdin, cmd.Stderr = "/", bytes.NewReader(in), t.Output()
	out, err := cmd.Output()
	succeeds(t, err)
	return out
}

// goldenKafka is a Redis, and brokers in this process: the records are the same on any broker.
type goldenKafka struct {
	t        *testing.T
	brokers  []string
	redisURL string
	redis    *redis.Client
}

// goldenRecord is a record of a topic. Its offset is its place in the list.
type goldenRecord struct {
	Key, Value []byte
	Headers    []kgo.RecordHeader
}

func newGoldenKafka(t *testing.T) *goldenKafka {
	brokers := kfake.MustCluster()
	t.Cleanup(brokers.Close)
	k := &goldenKafka{t: t, brokers: brokers.ListenAddrs(), redisURL: rig.Redis(t).URL()}
	k.redis = redis.NewClient(&redis.Options{Addr: strings.TrimPrefix(k.redisURL, "redis://")})
	t.Cleanup(func() { k.redis.Close() })
	return k
}

func (k *goldenKafka) url() string {
	return "kafka://" + strings.Join(k.brokers, ",") + "?redis=" + k.redisURL + "&"
}

func (k *goldenKafka) client() *kgo.Client {
	c, err := kgo.NewClient(kgo.SeedBrokers(k.brokers...))
	succeeds(k.t, err)
	k.t.Cleanup(c.Close)
	return c
}

// topics returns the records of all topics.
func (k *goldenKafka) topics() map[string][]goldenRecord {
	t, ctx, c := k.t, k.t.Context(), k.client()
	ends, err := kadm.NewClient(c).ListEndOffsets(ctx)
	succeeds(t, err)
	topics, left := map[string][]goldenRecord{}, int64(0)
	ends.Each(func(end kadm.ListedOffset) {
		topics[end.Topic], left = nil, left+end.Offset
		c.AddConsumeTopics(end.Topic)
	})
	for left > 0 {
		fetches := c.PollFetches(ctx)
		succeeds(t, fetches.Err())
		for _, r := range fetches.Records() {
			if int(r.Offset) != len(topics[r.Topic]) {
				t.Fatalf("topic %s lacks records before offset %d", r.Topic, r.Offset)
			}
			topics[r.Topic], left = append(topics[r.Topic], goldenRecord{r.Key, r.Value, r.Headers}), left-1
		}
	}
	return topics
}

func (k *goldenKafka) dump(dir string) {
	t, ctx, topics := k.t, k.t.Context(), k.topics()
	keys := map[string][]byte{}
	for _, key := range k.redis.Keys(ctx, "*").Val() {
		value, err := k.redis.Dump(ctx, key).Result()
		succeeds(t, err)
		keys[key] = []byte(value)
	}
	for file, v := range map[string]any{"kafka.json": topics, "redis.json": keys} {
		text, err := json.Marshal(v)
		succeeds(t, err)
		succeeds(t, os.WriteFile(filepath.Join(dir, file), text, 0o600))
	}
}

func (k *goldenKafka) load(dir string) {
	t, ctx, c := k.t, k.t.Context(), k.client()
	var topics map[string][]goldenRecord
	var keys map[string][]byte
	for file, v := range map[string]any{"kafka.json": &topics, "redis.json": &keys} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		succeeds(t, err)
		succeeds(t, json.Unmarshal(text, v))
	}
	settings := map[string]*string{"retention.ms": new("-1"), "min.insync.replicas": new("2")}
	for topic, records := range topics {
		_, err := kadm.NewClient(c).CreateTopic(ctx, 1, 3, settings, topic)
		succeeds(t, err)
		for _, r := range records {
			succeeds(t, c.ProduceSync(ctx, &kgo.Record{Topic: topic, Key: r.Key, Value: r.Value, Headers: r.Headers}).FirstErr())
		}
	}
	for key, value := range keys {
		succeeds(t, k.redis.Restore(ctx, key, 0, string(value)).Err())
	}
}
