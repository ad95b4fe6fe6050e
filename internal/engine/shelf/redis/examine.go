package redis

import (
	"context"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Examine checks the settings of the server that has the shelf, and its clock against now. It uses INFO, since
// managed servers do not offer CONFIG.
func (s *Shelf) Examine(ctx context.Context, now func() time.Time) (_ []engine.Finding, err error) {
	i, err := s.info(ctx)
	if redis.HasErrorPrefix(err, "NOPERM") || redis.HasErrorPrefix(err, "unknown command") {
		return []engine.Finding{engine.Found("eviction", engine.Warning, "the user may not run INFO, so the settings of Redis are unknown: allow +info, or %s", checkPolicy)}, nil
	}
	if err != nil {
		return nil, s.failed("examine", err)
	}
	_, asCluster := s.db.(*redis.ClusterClient)
	found := []engine.Finding{i.eviction(), i.memory(), i.copies()}
	if i["cluster_enabled"] == "1" && !asCluster {
		found = append(found, engine.Found("cluster", engine.Warning, "Redis is in cluster mode and is used as a single server, so the engine stops at a fail-over: "+
			"let its nodes announce addresses that this machine reaches, and allow the user +cluster|slots"))
	}
	if usec := i.number("server_time_usec"); usec > 0 {
		found = append(found, engine.CompareClock("Redis", now(), time.UnixMicro(usec)))
	}
	return found, nil
}

// info asks the server that has the state.
func (s *Shelf) info(ctx context.Context, sections ...string) (_ info, err error) {
	db := s.db
	if cluster, asCluster := db.(*redis.ClusterClient); asCluster {
		if db, err = cluster.MasterForKey(ctx, s.head()); err != nil {
			return nil, err
		}
	}
	text, err := db.Info(ctx, sections...).Result()
	i := info{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		i[name] = value
	}
	return i, err
}

// Room implements shelf.Shelf. It leaves a tenth of maxmemory to the other work, which a full Redis would stop.
func (s *Shelf) Room(ctx context.Context) int64 {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	i, err := s.info(ctx, "memory")
	if err != nil || i.number("maxmemory") == 0 {
		return math.MaxInt64
	}
	return i.number("maxmemory")/10*9 - i.number("used_memory")
}

const checkPolicy = "make sure that maxmemory-policy is noeviction"

// info has the fields of the answer to INFO.
type info map[string]string

// number returns 0 for a field that is missing.
func (i info) number(name string) int64 {
	n, _ := strconv.ParseInt(i[name], 10, 64)
	return n
}

func (i info) eviction() engine.Finding {
	policy := i["maxmemory_policy"]
	if policy == "" {
		return engine.Found("eviction", engine.Warning, "Redis does not report its policy: %s", checkPolicy)
	}
	if strings.HasPrefix(policy, "allkeys-") {
		return engine.Found("eviction", engine.Unsafe, "Redis removes state when its memory is full: set maxmemory-policy to noeviction, not %s", policy)
	}
	return engine.Found("eviction", engine.Fine, "Redis keeps keys without an expiry (%s)", policy)
}

func (i info) memory() engine.Finding {
	switch used, most := i.number("used_memory"), i.number("maxmemory"); {
	case most == 0:
		return engine.Found("memory", engine.Fine, "Redis uses %s, and has no limit", i["used_memory_human"])
	case used > most/5*4:
		return engine.Found("memory", engine.Warning, "Redis uses %s of %s, and no leader can take over while it is full: raise maxmemory", i["used_memory_human"], i["maxmemory_human"])
	}
	return engine.Found("memory", engine.Fine, "Redis uses %s of %s", i["used_memory_human"], i["maxmemory_human"])
}

func (i info) copies() engine.Finding {
	replicas := i.number("connected_slaves")
	switch {
	case i["role"] == "slave":
		return engine.Found("persistence", engine.Warning, "this Redis is a replica, which rejects writes: name its primary or its sentinels")
	case i["aof_enabled"] == "1":
		return engine.Found("persistence", engine.Fine, "Redis has an append-only file and %d replicas", replicas)
	case replicas > 0:
		return engine.Found("persistence", engine.Fine, "Redis has %d replicas", replicas)
	}
	return engine.Found("persistence", engine.Warning, "Redis has neither a replica nor an append-only file, so a restart can lose the state: set appendonly yes")
}
