//go:build systems

package kafka_test

import (
	"net"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/faultnet"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func address(r *servers.Redis) string { return strings.TrimPrefix(r.URL(), "redis://") }

// command gives a command to a Redis, and returns its answer if that is a text.
func command(t *testing.T, r *servers.Redis, args ...any) string {
	t.Helper()
	db := redis.NewClient(&redis.Options{Addr: address(r)})
	defer db.Close()
	answer, err := db.Do(t.Context(), args...).Result()
	if err != nil {
		t.Fatal(err)
	}
	text, _ := answer.(string)
	return text
}

// redisDays causes the failures of Redis.
func redisDays(t *testing.T, k *servers.Kafka) {
	for name, day := range map[string]func(*testing.T, *servers.Kafka){
		"killed":                       redisKilled,
		"restored from an older copy":  redisRestored,
		"failed over with lost writes": redisFailedOver,
		"full":                         redisFull,
		"gone for good":                redisGone,
	} {
		t.Run(name, func(t *testing.T) { day(t, k) })
	}
}

func redisKilled(t *testing.T, k *servers.Kafka) {
	r := rig.Redis(t)
	s := leadertest.Open(t, emptyURL(k, r.URL()), 1)
	r.Kill()
	s.Logs("the saved state cannot be reached")
	s.Works()
	s.Must(r.Start(t.Context()))
	s.Start("")
	s.Leader().Kill()
	s.Check()
}

func redisRestored(t *testing.T, k *servers.Kafka) {
	r := rig.Redis(t, "--appendonly", "no")
	s := leadertest.Open(t, emptyURL(k, r.URL()), 1)
	command(t, r, "SAVE")
	s.Counts("later", 1)
	s.Start("")
	s.Leader().Kill() // the copy is of an earlier tenure
	s.Works()
	r.Kill()
	s.Must(r.Start(t.Context()))
	s.Logs("fallen back")
	s.Counts("later", 2)
	s.Check()
}

func redisFailedOver(t *testing.T, k *servers.Kafka) {
	primary := rig.Redis(t, "--repl-diskless-sync-delay", "0")
	host, port, _ := net.SplitHostPort(address(primary))
	replica := rig.Redis(t, "--replicaof", host, port)
	proxy, err := faultnet.Listen(address(primary))
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	s := leadertest.Open(t, emptyURL(k, "redis://"+proxy.Addr()), 1)
	s.Await("the replica", func() bool { return strings.Contains(command(t, replica, "INFO"), "master_link_status:up") })
	command(t, replica, "REPLICAOF", "NO", "ONE")
	s.Counts("later", 1)
	s.Works()
	s.Works()
	primary.Kill()
	proxy.SetTarget(address(replica))
	s.Logs("fallen back")
	s.Counts("later", 2)
	s.Check()
}

func redisFull(t *testing.T, k *servers.Kafka) {
	r := rig.Redis(t)
	url := emptyURL(k, r.URL())
	s := leadertest.Open(t, url, 1)
	command(t, r, "CONFIG", "SET", "maxmemory", "100kb")
	s.Logs("raise maxmemory")
	s.Works()
	leadertest.Finds(t, url, "memory", engine.Warning, "raise maxmemory")
	command(t, r, "CONFIG", "SET", "maxmemory", "0")
	s.Start("")
	s.Leader().Kill()
	s.Check()
}

func redisGone(t *testing.T, k *servers.Kafka) {
	r := rig.Redis(t)
	url := emptyURL(k, r.URL())
	s := leadertest.Open(t, url+leadertest.Trimming+"&checkpoint_every=200ms", 2)
	s.AwaitTrim()
	s.Pause()
	s.Must(s.App.Close())
	command(t, r, "FLUSHALL")
	s.Logs("there is no saved state")
	leadertest.Rejects(t, url, "pawl restore")
}
