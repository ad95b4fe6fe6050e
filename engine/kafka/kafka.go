package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/redis"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/kafka"
)

func init() { leader.Register("kafka", parse) }

// service is a topic and a Redis. It implements leader.Service.
type service struct {
	brokers []string
	log     kafka.Config
	state   redis.Config
	now     func() time.Time

	keepsHistory bool
	logger       *slog.Logger
	warned       sync.Once // of a fault of the history
}

// parse implements leader.Parser.
func parse(u *url.URL, cfg *leader.Config, o engine.Options) (_ leader.Service, err error) {
	switch {
	case u.Host == "":
		return nil, errors.New("no broker is named: write kafka://HOST:9092?redis=redis://HOST:6379")
	case u.User != nil:
		return nil, errors.New("the URL has a user before the brokers: write sasl=scram-sha-512&user=NAME&password_file=FILE")
	}
	q := leader.Parameters(u.Query())
	s := &service{brokers: strings.Split(u.Host, ","), now: o.Now, keepsHistory: keepsHistory(cfg.Engine), logger: o.Logger}
	cfg.History = s.history
	s.log.Topic = cmp.Or(q.Take("topic"), "pawl."+o.App)
	if o.Shard.Index > 0 {
		s.log.Topic = fmt.Sprint(s.log.Topic, ".shard", o.Shard.Index)
	}
	if s.log.Single, err = yes(q, "single"); err != nil {
		return nil, err
	}
	if s.log.Client, err = kafkaClient(s.brokers, q); err != nil {
		return nil, err
	}
	if s.state, err = redisClient(s.log.Topic, q); err != nil {
		return nil, err
	}
	for name := range q {
		return nil, fmt.Errorf("unknown parameter %q: see the documentation of package engine/kafka", name)
	}
	return s, nil
}

// Places returns where the engine of an application has its log and its state, for tools.
func Places(engineURL, app string) (log kafka.Config, state redis.Config, err error) {
	named, err := leader.ServiceAt(engineURL, app)
	s, ok := named.(*service)
	if !ok {
		return log, state, cmp.Or(err, errors.New("read engine URL: its scheme is not kafka"))
	}
	return s.log, s.state, nil
}

// LogClientsTo directs the messages of all clients of Redis in this process to a logger, instead of standard error.
func LogClientsTo(log *slog.Logger) { redis.LogTo(log) }

func (s *service) String() string { return "Kafka topic " + s.log.Topic }

func (s *service) Address() string {
	all := slices.Clone(s.brokers)
	for i, broker := range all {
		if _, _, err := net.SplitHostPort(broker); err != nil {
			all[i] += ":9092"
		}
	}
	return strings.Join(all, ",")
}

func (s *service) Tape(ctx context.Context) (tape.Tape, error) { return kafka.Open(ctx, s.log) }

func (s *service) Shelf(context.Context) (shelf.Shelf, error) { return redis.Open(s.state) }

func (s *service) Prepare(ctx context.Context) error {
	err := kafka.Create(ctx, s.log)
	if err == nil && s.keepsHistory {
		s.prepareHistory(ctx)
	}
	return err
}

func (s *service) Examine(ctx context.Context) ([]engine.Finding, error) {
	ofState, stateErr := s.examineState(ctx)
	ofLog, logErr := kafka.Examine(ctx, s.log)
	if logErr == nil {
		ofLog = append(ofLog, s.examineHistory(ctx))
	}
	return append(ofLog, ofState...), errors.Join(logErr, stateErr)
}

// Recheck implements leader.Rechecked.
func (s *service) Recheck(ctx context.Context) []engine.Finding {
	found, _ := kafka.Examine(ctx, s.log) // the leader notices a server that is away when it writes
	db, err := redis.Open(s.state)
	if err != nil {
		return found
	}
	defer db.Close()
	ofState, _ := db.Examine(ctx, s.now)
	return append(found, ofState...)
}

// examineState also finds out whether Redis is a cluster, for the shelves that are opened later.
func (s *service) examineState(ctx context.Context) (_ []engine.Finding, err error) {
	if !s.state.Cluster {
		if s.state.Cluster, err = redis.InCluster(ctx, s.state); err != nil {
			return nil, err
		}
	}
	db, err := redis.Open(s.state)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	return db.Examine(ctx, s.now)
}
