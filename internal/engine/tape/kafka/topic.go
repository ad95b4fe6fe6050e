package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// settings are those of a topic that keeps its records until the leader deletes them.
var settings = map[string]string{
	"cleanup.policy":                 "delete",
	"retention.ms":                   "-1",
	"retention.bytes":                "-1",
	"unclean.leader.election.enable": "false",
}

const (
	copies       = 3
	largestBatch = 1_000_012 // the client's default
)

// administer calls f with a client of its own. The error matches tape.ErrAway if waiting may help.
func (c Config) administer(verb string, f func(*kadm.Client) error) error {
	client, err := c.Connect()
	if err == nil {
		defer client.Close()
		err = f(kadm.NewClient(client))
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		err = errors.New("the user lacks rights: allow it Read, Write, Delete and DescribeConfigs on the topic, and Create if the topic does not exist")
	case passing(err):
		err = fmt.Errorf("%w: %w", tape.ErrAway, err)
	}
	return fmt.Errorf("%s Kafka topic %s: %w", verb, c.Topic, err)
}

// Create creates the topic if there is none, and waits until the brokers know it.
func Create(ctx context.Context, c Config) error {
	return c.administer("create", func(admin *kadm.Client) error {
		for {
			known, err := admin.Metadata(ctx, c.Topic)
			if err != nil || known.Topics[c.Topic].Err == nil {
				return err
			}
			if err := c.create(ctx, admin, len(known.Brokers)); err != nil {
				return err
			}
			if err := backoff.Sleep(ctx, 100*time.Millisecond); err != nil {
				return err
			}
		}
	})
}

func (c Config) create(ctx context.Context, admin *kadm.Client, brokers int) error {
	wanted := map[string]*string{"segment.bytes": new("67108864")}
	for name, v := range settings {
		wanted[name] = new(v)
	}
	replicas := int16(1)
	if !c.Single {
		if brokers < copies {
			return fmt.Errorf("%w: %d of %d brokers are up: start more, or add single=yes if the loss of one broker's disk may cost everything", tape.ErrAway, brokers, copies)
		}
		replicas = copies
		wanted["min.insync.replicas"] = new("2")
	}
	r, err := admin.CreateTopic(ctx, 1, replicas, wanted, c.Topic)
	if errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.InvalidConfig) { // a managed service; Examine judges its defaults
		r, err = admin.CreateTopic(ctx, 1, replicas, map[string]*string{"retention.ms": wanted["retention.ms"], "retention.bytes": wanted["retention.bytes"]}, c.Topic)
	}
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("%w %s", err, r.ErrMessage)
	}
	return nil
}

// Examine checks the copies and settings of the topic, and the rights of the user.
func Examine(ctx context.Context, c Config) (found []engine.Finding, err error) {
	err = c.administer("examine", func(admin *kadm.Client) error {
		known, err := admin.Metadata(kadm.WithAuthorizedOps(ctx), c.Topic)
		if err != nil {
			return err
		}
		topic := known.Topics[c.Topic]
		if topic.Err != nil {
			found = append(found, engine.Found("topic", engine.Warning, "the brokers do not know %s; the first process of the application creates it", c.Topic))
			if errors.Is(topic.Err, kerr.UnknownTopicOrPartition) {
				return fmt.Errorf("%w: %w", tape.ErrMissing, topic.Err)
			}
			return topic.Err
		}
		set, err := describe(ctx, admin, c.Topic)
		if err != nil {
			return err
		}
		found = []engine.Finding{c.capacity(set), c.replication(topic.Partitions[c.Partition], set), c.retention(set), c.rights(topic)}
		return nil
	})
	return found, err
}

// describe returns the settings of a topic.
func describe(ctx context.Context, admin *kadm.Client, topic string) (map[string]string, error) {
	all, err := admin.DescribeTopicConfigs(ctx, topic)
	if err != nil {
		return nil, err
	}
	r, err := all.On(topic, nil)
	set := map[string]string{}
	for _, c := range r.Configs {
		set[c.Key] = c.MaybeValue()
	}
	return set, errors.Join(err, r.Err)
}

func (c Config) capacity(set map[string]string) engine.Finding {
	if n, err := strconv.Atoi(set["max.message.bytes"]); err == nil && n < largestBatch {
		return engine.Found("topic", engine.Unsafe, "topic %s rejects large records: set max.message.bytes=%d or more", c.Topic, largestBatch)
	}
	return engine.Found("topic", engine.Fine, "%s, partition %d", c.Topic, c.Partition)
}

func (c Config) replication(p kadm.PartitionDetail, set map[string]string) engine.Finding {
	needed, err := strconv.Atoi(set["min.insync.replicas"])
	if err != nil { // Redpanda does not report it: a majority acknowledges
		needed = len(p.Replicas)/2 + 1
	}
	switch {
	case !c.Single && (len(p.Replicas) < copies || needed < 2):
		return engine.Found("replication", engine.Unsafe,
			"topic %s has %d copies, of which %d acknowledge: give it %d and set min.insync.replicas=2, or add single=yes", c.Topic, len(p.Replicas), needed, copies)
	case set["write.caching"] == "true":
		return engine.Found("replication", engine.Warning, "topic %s acknowledges records before they are on a disk: set write.caching=false", c.Topic)
	case len(p.ISR) < len(p.Replicas):
		return engine.Found("replication", engine.Warning, "of the brokers %v only %v are in sync: bring the others back", p.Replicas, p.ISR)
	}
	return engine.Found("replication", engine.Fine, "%d of %d copies are in sync", len(p.ISR), len(p.Replicas))
}

func (c Config) retention(set map[string]string) engine.Finding {
	var wrong []string
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if v, ok := set[name]; ok && v != settings[name] {
			wrong = append(wrong, name+"="+settings[name])
		}
	}
	if wrong != nil {
		return engine.Found("retention", engine.Unsafe, "topic %s could lose records: set %s", c.Topic, strings.Join(wrong, ", "))
	}
	return engine.Found("retention", engine.Fine, "records stay until the leader deletes them")
}

func (c Config) rights(topic kadm.TopicDetail) engine.Finding {
	if len(topic.AuthorizedOperations) == 0 {
		return engine.Found("rights", engine.Fine, "the brokers do not report them")
	}
	missing := slices.DeleteFunc([]kadm.ACLOperation{kadm.OpRead, kadm.OpWrite, kadm.OpDelete}, func(op kadm.ACLOperation) bool {
		return slices.Contains(topic.AuthorizedOperations, op)
	})
	if len(missing) > 0 {
		return engine.Found("rights", engine.Warning, "a leader needs %v on topic %s: allow the user that", missing, c.Topic)
	}
	return engine.Found("rights", engine.Fine, "the user may read, write and delete records")
}
