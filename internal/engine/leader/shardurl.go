package leader

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// shardURLs returns the URL of each shard, without the parameter shards and with NAME.K in place of NAME. For one log it returns u.
func shardURLs(u *url.URL) ([]*url.URL, error) {
	values, _ := url.ParseQuery(u.RawQuery) // parse reports the error
	count, err := strconv.Atoi(values.Get("shards"))
	switch {
	case !values.Has("shards") || count == 1:
		return []*url.URL{u}, nil
	case err != nil || count < 1 || count > engine.MostShards:
		return nil, fmt.Errorf("parameter shards is %q, not a number from 1 to %d", values.Get("shards"), engine.MostShards)
	}
	urls, own := make([]*url.URL, count), make([][]string, count)
	for i := range urls {
		urls[i] = new(*u)
	}
	var shared []string
	for pair := range strings.SplitSeq(u.RawQuery, "&") { // the values stay as written
		key, value, _ := strings.Cut(pair, "=")
		name, number, ofShard := strings.Cut(key, ".")
		shard, err := strconv.Atoi(number)
		switch {
		case key == "shards":
		case !ofShard || err != nil:
			shared = append(shared, pair)
		case shard < 0 || shard >= count:
			return nil, fmt.Errorf("parameter %s: the shards have the numbers 0 to %d", key, count-1)
		case name == "host":
			urls[shard].Host = values.Get(key)
		default:
			own[shard] = append(own[shard], name+"="+value)
		}
	}
	for i, pairs := range own {
		inherited := slices.DeleteFunc(slices.Clone(shared), func(pair string) bool {
			name, _, _ := strings.Cut(pair, "=")
			return slices.ContainsFunc(pairs, func(p string) bool { return strings.HasPrefix(p, name+"=") })
		})
		urls[i].RawQuery = strings.Join(append(inherited, pairs...), "&")
	}
	return urls, nil
}

// forShard adjusts the parameters of a URL for one of several shards.
func (c *Config) forShard(shard int, lost string) error {
	switch {
	case lost != "" && lost != "stop":
		return fmt.Errorf("parameter lost is %q: with shards it can only be stop, since the other shards would keep the effects of lost records", lost)
	case c.Engine.Has("trace"):
		return errors.New("parameter trace: a trace describes one log, so record it without shards, or with shards=1")
	}
	c.Listen, c.Advertise = portOfShard(c.Listen, shard), portOfShard(c.Advertise, shard)
	return nil
}

// portOfShard adds the number of a shard to the port of an address, if that names a port.
func portOfShard(address string, shard int) string {
	host, text, _ := net.SplitHostPort(address)
	if port, err := strconv.Atoi(text); err == nil && port > 0 {
		return net.JoinHostPort(host, strconv.Itoa(port+shard))
	}
	return address
}

// openShardURLs opens the result of shardURLs.
func openShardURLs(ctx context.Context, urls []*url.URL, o engine.Options) (engine.Engine, error) {
	e, err := OpenShards(ctx, len(urls), o, func(ctx context.Context, o engine.Options) (System, Config, error) {
		if o.NoWait = true; o.Shard.Index == 0 && !o.Shard.Exists {
			if err := findMisplaced(ctx, urls, o); err != nil {
				return nil, Config{}, err
			}
		}
		return Resolve(ctx, urls[o.Shard.Index], o)
	})
	if err != nil {
		return nil, err
	}
	return e, nil
}

// findMisplaced returns an error if one host of the URL has a shard that the URL puts on another host. With exchanged hosts all places
// are empty, as those of a new application are.
func findMisplaced(ctx context.Context, urls []*url.URL, o engine.Options) error {
	for shard, u := range urls {
		tried := map[string]bool{u.Host: true}
		for _, other := range urls {
			if tried[other.Host] {
				continue
			}
			moved := *u
			moved.Host, tried[other.Host], o.Shard.Index = other.Host, true, shard
			s, _, err := parse(&moved, o)
			if err == nil && findData(ctx, s, o.Shard) == nil {
				return errors.New(placeAdvice(shard, fmt.Sprintf("the data of shard %d is on %s, and the URL puts that shard on %s", shard, other.Host, u.Host)))
			}
		}
	}
	return nil
}
