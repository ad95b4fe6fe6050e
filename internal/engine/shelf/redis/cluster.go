package redis

import (
	"context"
	"errors"
	"net/url"
	"time"

	"github.com/redis/go-redis/v9"
)

// announcedWait bounds the attempt to reach the only primary of a cluster at the address that it announces.
const announcedWait = 3 * time.Second

// InCluster reports whether the one server of a URL is to be used as a cluster. Managed services name a cluster by one
// address. The error matches shelf.ErrAway if the server does not answer.
func InCluster(ctx context.Context, c Config) (bool, error) {
	single, err := Open(c)
	if err != nil {
		return false, err
	}
	defer single.Close()
	u, _ := url.Parse(c.URL) // Open has checked it
	if q := u.Query(); q.Has("master_name") || q.Has("addr") {
		return false, nil
	}
	slots, err := single.db.ClusterSlots(ctx).Result()
	if _, answered := errors.AsType[redis.Error](err); answered && !isPassing(err) { // it has no cluster mode, or Examine reports the error
		return false, nil
	}
	if err != nil {
		return false, single.failed("examine", err)
	}
	if len(slots) > 1 || !single.answers(ctx) {
		return true, nil
	}
	// The server has the keys, and is used alone if only the URL's address reaches it, as behind a forwarded port.
	c.Cluster = true
	cluster, err := Open(c)
	if err != nil {
		return false, nil // the URL has an option that only the client of a single server takes
	}
	defer cluster.Close()
	ctx, stop := context.WithTimeout(ctx, announcedWait)
	defer stop()
	return cluster.answers(ctx), nil
}

// answers reports whether the server that has the keys of the shelf answers.
func (s *Shelf) answers(ctx context.Context) bool { return s.db.Exists(ctx, s.head()).Err() == nil }
