package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine/kafka"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/engine/shelf/redis"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// KafkaOptions are the options of Kafka. Zero fields have the default.
type KafkaOptions struct {
	SharedOptions
	// URL is that of an engine on the servers to measure. The benchmark uses topics and keys of its own, whose names
	// begin with "pawl.bench.", and deletes them. By default it starts servers on this machine.
	URL     string
	Brokers []int  // sizes of the clusters that it starts, one after the other; default 1 and 3
	Dir     string // directory for their data; default: the system's temporary directory
}

// Kafka measures the engine on Kafka and Redis: a call compared with a bare request and response over Kafka and with
// direct HTTP, the processor time of calls of many clients without that of the servers, calls while workers join
// and leave, and the time without answers when a worker is killed, the leader is killed, or the leader leaves.
func Kafka(ctx context.Context, o KafkaOptions) (r *rounds.Report, err error) {
	o.fillDefaults()
	if o.URL != "" {
		r, err = o.on(ctx, o.URL)
	} else {
		r, err = o.onClusters(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("bench kafka: %w", err)
	}
	return r, nil
}

func (o *KafkaOptions) onClusters(ctx context.Context) (*rounds.Report, error) {
	if o.Brokers == nil {
		o.Brokers = []int{1, 3}
	}
	all := &rounds.Report{}
	for _, n := range o.Brokers {
		r, err := o.onCluster(ctx, n)
		if err != nil {
			return nil, err
		}
		all.Add(fmt.Sprintf("brokers %d, ", n), r)
	}
	return all, nil
}

// onCluster starts brokers and a Redis, and measures on them.
func (o *KafkaOptions) onCluster(ctx context.Context, brokers int) (*rounds.Report, error) {
	if o.Progress != nil {
		o.Progress("starting Kafka and Redis", 0, 0)
	}
	dir, err := os.MkdirTemp(o.Dir, "pawl")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	r, err := servers.StartRedis(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("%w: install redis-server, or name servers of your own", err)
	}
	defer r.Kill()
	k, err := servers.StartKafka(ctx, dir, brokers)
	if err != nil {
		return nil, fmt.Errorf("%w: install Java 25 or newer and Maven, or name servers of your own", err)
	}
	defer k.Close()
	q := url.Values{"redis": {r.URL()}}
	if brokers < 3 {
		q.Set("single", "yes")
	}
	return o.on(ctx, "kafka://"+k.Brokers()+"?"+q.Encode())
}

// on measures on the servers that the URL of an engine names.
func (o *KafkaOptions) on(ctx context.Context, engine string) (_ *rounds.Report, err error) {
	brokers, query, _ := strings.Cut(engine, "?")
	q, err := url.ParseQuery(query)
	if err != nil {
		return nil, fmt.Errorf("read the parameters of the URL: %w", err)
	}
	q.Set("topic", "pawl.bench."+rand.Text()[:10])
	for _, ofOneProcess := range []string{"keeper", "listen", "advertise", "trace"} {
		q.Del(ofOneProcess)
	}
	engine = brokers + "?" + q.Encode()
	log, state, err := kafka.Places(engine, "bench")
	if err != nil {
		return nil, err
	}
	bare, err := openExchange(ctx, log, requests, responses)
	if err != nil {
		return nil, err
	}
	defer bare.Close()
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), serverPatience)
		defer cancel()
		err = errors.Join(err, bare.deleteTopics(ctx), redis.Delete(ctx, state))
	}()
	var s site
	defer s.close()
	if _, _, err := s.child(ctx, job{Do: "responder", Dir: engine}); err != nil {
		return nil, err
	}
	return o.run(ctx, "the engine on Kafka and Redis", engine, o.alone("bare Kafka", bare.ask), o.alone("two appends", bare.appendTwice))
}

// serverPatience bounds the wait for servers to create or delete a topic.
const serverPatience = time.Minute
