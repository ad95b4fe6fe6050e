package ordersrun

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// With Ordeal.Shards the shop has tenants. It begins on one log, and moves to four shards by a backup and a restore.

func (r *run) tenants() int {
	if r.Shards == "" {
		return 1
	}
	return 12
}

// orderID returns the id of the order with a number.
func (r *run) orderID(n int) string {
	if r.Shards == "" {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("tenant%d:%d", n%r.tenants(), n)
}

// shardServers are the systems of four shards. Two of those are on a server of their own, which crash kills and starts again.
type shardServers struct {
	url   string
	crash func(context.Context) error
	close func()
}

func (r *run) startShardServers(ctx context.Context) (*shardServers, error) {
	switch r.Shards {
	case "postgres":
		second, err := servers.StartPostgres(ctx, "")
		if err != nil {
			return nil, err
		}
		return &shardServers{
			url:   fmt.Sprintf("%s?schema=shop&shards=4&host.2=%s&host.3=%[2]s", r.postgres.URL(), second.Addr()),
			crash: func(ctx context.Context) error { second.Kill(); return second.Start(ctx) },
			close: second.Close,
		}, nil
	case "kafka":
		return startKafkaShards(ctx)
	}
	return nil, fmt.Errorf("the shards can be on postgres or kafka, and not on %q", r.Shards)
}

func startKafkaShards(ctx context.Context) (_ *shardServers, err error) {
	dir, err := os.MkdirTemp("", "orders-")
	if err != nil {
		return nil, err
	}
	var kafka *servers.Kafka
	var redis []*servers.Redis
	s := &shardServers{close: func() {
		for _, r := range redis {
			r.Kill()
		}
		if kafka != nil {
			kafka.Close()
		}
		_ = os.RemoveAll(dir) // it is temporary
	}}
	kafka, err = servers.StartKafka(ctx, dir, 1)
	for len(redis) < 2 && err == nil {
		var r *servers.Redis
		var own string
		if own, err = os.MkdirTemp(dir, "redis-"); err == nil {
			r, err = servers.StartRedis(ctx, own)
		}
		if err == nil {
			redis = append(redis, r)
		}
	}
	if err != nil {
		s.close()
		return nil, err
	}
	s.url = fmt.Sprintf("kafka://%s?single=yes&shards=4&redis=%s&redis.2=%s&redis.3=%[3]s", kafka.Brokers(), redis[0].URL(), redis[1].URL())
	s.crash = func(ctx context.Context) error { redis[1].Kill(); return redis[1].Start(ctx) }
	return s, nil
}

// planMove makes the move one of the first kills. The last kill but one, and every sixth before it, hits the second server.
func (r *run) planMove(cast *crash.Cast, replicas []*crash.Member, to *shardServers) {
	move := cast.Kills/4 + 1
	cast.Fixed[move] = crash.Victim{Name: "the shop is back, on four shards", Kill: func(ctx context.Context) error {
		r.moving.Lock()
		defer r.moving.Unlock()
		if err := r.replace(ctx, replicas, func(addr string) []string { return crash.Self("closed", r.postgres.URL(), addr) }); err != nil {
			return err
		}
		open, err := r.text(ctx, `SELECT count(*) FROM orders WHERE status = 'accepted'`)
		fmt.Fprintf(r.Out, "       the shop closes, and %s open orders move\n", open)
		if err = errors.Join(err, r.copyData(ctx, to.url)); err != nil {
			return err
		}
		r.at = to.url
		r.staying.Store(false)
		return r.replace(ctx, replicas, r.replica)
	}}
	for number := cast.Kills - 1; number > move; number -= 6 {
		if _, taken := cast.Fixed[number]; !taken {
			cast.Fixed[number] = crash.Victim{Name: "a server of the shards crashes", Kill: to.crash}
		}
	}
}

// copyData does what pawl backup and pawl restore do.
func (r *run) copyData(ctx context.Context, to string) error {
	archive := func(url string, use func(engine.Archive) error) error {
		e, err := engine.Open(ctx, url, engine.Options{App: "orders", Logger: slog.New(slog.NewTextHandler(r.Log, nil))})
		if err != nil {
			return err
		}
		return errors.Join(use(e.(engine.Archive)), e.Close())
	}
	var records [][]byte
	err := archive(r.at, func(a engine.Archive) error {
		return a.Export(ctx, func(record []byte) error {
			records = append(records, slices.Clone(record))
			return nil
		})
	})
	if err != nil {
		return err
	}
	return archive(to, func(a engine.Archive) error {
		return a.Import(ctx, func(yield func([]byte, error) bool) {
			for i := 0; i < len(records) && yield(records[i], nil); i++ {
			}
		})
	})
}

// closed stands in for a replica while the data move. It answers only the cast's question whether it is ready.
func closed(ctx context.Context, _ *sql.DB, l net.Listener, _ []string) error {
	server := web.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/orders/none" {
			http.Error(w, "the shop is moving", http.StatusServiceUnavailable)
		}
	}), web.Config{})
	<-ctx.Done()
	return server.Close()
}
