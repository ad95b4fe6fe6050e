// Package kafka keeps a tape in one partition of a Kafka topic.
package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Config says where the partition is.
type Config struct {
	Topic     string
	Partition int32
	Single    bool      // one copy of the topic is enough
	Client    []kgo.Opt // brokers, TLS, SASL
	ReadBytes int32     // of one read, which returns a whole frame at least; default 8 MiB
}

// Tape implements tape.Tape on a partition. It has connections of its own.
type Tape struct {
	cfg    Config
	client *kgo.Client
	admin  *kadm.Client
	leader atomic.Pointer[leader]
}

// leader is the broker to ask for records, and what it wants to be told.
type leader struct {
	topic  kadm.TopicID
	broker *kgo.Broker
	epoch  int32
}

// fetchWait is how long a broker holds back the answer to a read when there is nothing to read.
const fetchWait = 250 * time.Millisecond

// Connect returns a client with the settings of a tape. The caller closes it.
func (c Config) Connect() (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProducerLinger(0),                                 // package tape puts entries together
		kgo.ProducerBatchCompression(kgo.SnappyCompression()), // which passes quickly over the results that are compressed already
		kgo.StopProducerOnDataLossDetected(),
		// The leader must find a new leader before the candidates have waited a second for it.
		kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 100 * time.Millisecond }),
	}, c.Client...)...)
}

// Open connects to a partition. The topic has to exist: see Create.
func Open(ctx context.Context, c Config) (*Tape, error) {
	client, err := c.Connect()
	if err != nil {
		return nil, fmt.Errorf("open Kafka topic %s: %w", c.Topic, err)
	}
	t := &Tape{cfg: c, client: client, admin: kadm.NewClient(client)}
	for err = t.find(ctx); err != nil && passing(err) && ctx.Err() == nil; err = t.find(ctx) { // it may be new
		_ = backoff.Sleep(ctx, 50*time.Millisecond)
	}
	if err != nil {
		client.Close()
		return nil, fmt.Errorf("open Kafka topic %s: %w", c.Topic, err)
	}
	return t, nil
}

// find looks for the leader of the partition.
func (t *Tape) find(ctx context.Context) error {
	m, err := t.admin.Metadata(ctx, t.cfg.Topic)
	if err != nil {
		return err
	}
	topic := m.Topics[t.cfg.Topic]
	if topic.Err != nil {
		return topic.Err
	}
	p, ok := topic.Partitions[t.cfg.Partition]
	if !ok {
		return fmt.Errorf("it has no partition %d", t.cfg.Partition)
	}
	if p.Leader < 0 {
		return kerr.LeaderNotAvailable
	}
	t.leader.Store(&leader{topic: topic.ID, broker: t.client.Broker(int(p.Leader)), epoch: p.LeaderEpoch})
	return nil
}

// Append implements tape.Tape.
func (t *Tape) Append(frame []byte, done func(int64, error)) {
	r := &kgo.Record{Topic: t.cfg.Topic, Partition: t.cfg.Partition, Value: frame}
	t.client.Produce(context.Background(), r, func(r *kgo.Record, err error) { done(r.Offset, err) })
}

// Read implements tape.Tape.
func (t *Tape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	return t.ReadSome(ctx, from, int(cmp.Or(t.cfg.ReadBytes, 8<<20)))
}

// ReadSome implements tape.Tape.
func (t *Tape) ReadSome(ctx context.Context, from int64, bytes int) ([]tape.Frame, error) {
	for {
		frames, next, err := t.fetch(ctx, from, int32(bytes))
		if len(frames) > 0 || err != nil {
			return frames, err
		}
		from = max(from, next)
	}
}

// fetch asks the leader of the partition once.
func (t *Tape) fetch(ctx context.Context, from int64, bytes int32) (frames []tape.Frame, next int64, err error) {
	p, err := t.ask(ctx, from, bytes)
	switch {
	case ctx.Err() != nil:
		return nil, 0, context.Cause(ctx)
	case errors.Is(err, kerr.OffsetOutOfRange):
		return nil, 0, t.outOfRange(ctx, from)
	case err != nil && (p == nil || passing(err)): // another broker becomes the leader
		if err := backoff.Sleep(ctx, 50*time.Millisecond); err != nil {
			return nil, 0, err
		}
		if err = t.find(ctx); err == nil || passing(err) {
			return nil, from, nil
		}
	}
	if err != nil {
		return nil, 0, fmt.Errorf("read Kafka topic %s at %d: %w", t.cfg.Topic, from, err)
	}
	// The markers of a stranger's transactions have places too.
	opts := kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, Offset: from, Topic: t.cfg.Topic, Partition: t.cfg.Partition}
	records, next := kgo.ProcessFetchPartition(opts, p, kgo.DefaultDecompressor(), nil)
	if records.Err != nil {
		return nil, 0, fmt.Errorf("read Kafka topic %s at %d: %w", t.cfg.Topic, from, records.Err)
	}
	for _, r := range records.Records {
		frames = append(frames, tape.Frame{At: r.Offset, Data: r.Value})
	}
	return frames, next, nil
}

func (t *Tape) ask(ctx context.Context, from int64, bytes int32) (*kmsg.FetchResponseTopicPartition, error) {
	l := t.leader.Load()
	req := kmsg.NewPtrFetchRequest()
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes = int32(fetchWait.Milliseconds()), 1, 8<<20
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = t.cfg.Topic, l.topic
	part := kmsg.NewFetchRequestTopicPartition()
	part.Partition, part.FetchOffset, part.CurrentLeaderEpoch, part.PartitionMaxBytes = t.cfg.Partition, from, l.epoch, bytes
	topic.Partitions = append(topic.Partitions, part)
	req.Topics = append(req.Topics, topic)
	answer, err := l.broker.Request(ctx, req)
	if err != nil {
		return nil, err
	}
	resp := answer.(*kmsg.FetchResponse)
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return nil, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return nil, errors.New("the broker answered for another partition")
	}
	p := &resp.Topics[0].Partitions[0]
	return p, kerr.ErrorForCode(p.ErrorCode)
}

// outOfRange says on which side of the log a place is.
func (t *Tape) outOfRange(ctx context.Context, at int64) error {
	first, next, err := t.Ends(ctx)
	switch {
	case err != nil:
		return err
	case at < first:
		return tape.ErrTrimmed
	case at > next:
		return fmt.Errorf("%w: Kafka topic %s ends at %d, and %d was there", tape.ErrLost, t.cfg.Topic, next, at-1)
	}
	return nil
}

// Ends implements tape.Tape. It waits while the partition has no leader.
func (t *Tape) Ends(ctx context.Context) (first, next int64, err error) {
	for {
		first, next, err = t.ends(ctx)
		if err == nil || !passing(err) || backoff.Sleep(ctx, 50*time.Millisecond) != nil {
			return first, next, err
		}
	}
}

func (t *Tape) ends(ctx context.Context) (first, next int64, err error) {
	var ends [2]int64
	for i, list := range []func(context.Context, ...string) (kadm.ListedOffsets, error){t.admin.ListStartOffsets, t.admin.ListEndOffsets} {
		offsets, err := list(ctx, t.cfg.Topic)
		o, ok := offsets.Lookup(t.cfg.Topic, t.cfg.Partition)
		if err = cmp.Or(err, o.Err); err == nil && !ok {
			err = errors.New("no broker has it")
		}
		if err != nil {
			return 0, 0, fmt.Errorf("look for the ends of Kafka topic %s: %w", t.cfg.Topic, err)
		}
		ends[i] = o.Offset
	}
	return ends[0], ends[1], nil
}

// Trim implements tape.Tape.
func (t *Tape) Trim(ctx context.Context, before int64) error {
	var o kadm.Offsets
	o.AddOffset(t.cfg.Topic, t.cfg.Partition, before, -1)
	answers, err := t.admin.DeleteRecords(ctx, o)
	if err == nil {
		err = answers.Error()
	}
	if err != nil {
		return fmt.Errorf("delete old records of Kafka topic %s: %w", t.cfg.Topic, err)
	}
	return nil
}

// Close implements tape.Tape.
func (t *Tape) Close() error {
	t.client.Close()
	return nil
}

// passing reports whether an error is one that Kafka gets over by itself.
func passing(err error) bool {
	if shards, ok := errors.AsType[*kadm.ShardErrors](err); ok {
		return passing(shards.Errs[0].Err)
	}
	if _, misfit := errors.AsType[*kgo.ErrFirstReadEOF](err); misfit { // TLS or SASL is missing
		return false
	}
	_, network := errors.AsType[net.Error](err)
	return network || kerr.IsRetriable(err) || kgo.IsRetryableBrokerErr(err)
}
