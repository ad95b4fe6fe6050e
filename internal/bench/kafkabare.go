package bench

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/pawl-go/pawl/engine/kafka"
	"github.com/pawl-go/pawl/internal/engine/tape"
	topic "github.com/pawl-go/pawl/internal/engine/tape/kafka"
)

// The endings of the names of the topics of an exchange.
const requests, responses, appends = ".requests", ".responses", ".appends"

// exchange is one end of bare requests and responses over Kafka. Its client and its topics have the settings of
// the engine's.
type exchange struct {
	*kgo.Client
	name string // of the engine's topic
	out  string // the topic to which this end sends
}

// openExchange creates the topics beside the engine's, if they are missing, and connects.
func openExchange(ctx context.Context, log topic.Config, out, in string) (*exchange, error) {
	ctx, cancel := context.WithTimeout(ctx, serverPatience)
	defer cancel()
	name := log.Topic
	out, in = name+out, name+in
	for _, log.Topic = range []string{out, in, name + appends} {
		if err := createTopic(ctx, log); err != nil {
			return nil, err
		}
	}
	log.Client = append([]kgo.Opt{kgo.ConsumeTopics(in)}, log.Client...)
	client, err := log.Connect()
	return &exchange{client, name, out}, err
}

// createTopic waits for brokers that are still starting.
func createTopic(ctx context.Context, c topic.Config) error {
	for {
		err := topic.Create(ctx, c)
		if !errors.Is(err, tape.ErrAway) {
			return err
		}
		select {
		case <-time.After(250 * time.Millisecond):
		case <-ctx.Done():
			return err
		}
	}
}

// turn sends a message, unless it is nil, and returns the next one of the other end. It does not wait for the
// acknowledgement in between.
func (x *exchange) turn(ctx context.Context, b []byte) ([]byte, error) {
	polling, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if b != nil {
		x.Produce(ctx, &kgo.Record{Topic: x.out, Value: b}, func(_ *kgo.Record, err error) {
			if err != nil {
				stop(err)
			}
		})
	}
	for {
		fetches := x.PollRecords(polling, 1)
		if err := fetches.Err(); err != nil {
			return nil, errors.Join(err, context.Cause(polling))
		}
		if records := fetches.Records(); len(records) > 0 {
			return records[0].Value, nil
		}
	}
}

// ask sends a request and waits for its response.
func (x *exchange) ask(ctx context.Context) error {
	b, err := x.turn(ctx, strconv.AppendUint(nil, message, 10))
	if err != nil {
		return err
	}
	return echoed(strconv.ParseUint(string(b), 10, 64))
}

// appendTwice appends two messages that nobody reads, and waits for the acknowledgement of each: the least that a
// durable request and its outcome take.
func (x *exchange) appendTwice(ctx context.Context) (err error) {
	for i := 0; i < 2 && err == nil; i++ {
		err = x.ProduceSync(ctx, &kgo.Record{Topic: x.name + appends, Value: strconv.AppendUint(nil, message, 10)}).FirstErr()
	}
	return err
}

// respond sends each request back, in a child, until it gets a signal to end.
func (j *job) respond(ctx context.Context) error {
	log, _, err := kafka.Places(j.Dir, "bench")
	if err != nil {
		return err
	}
	x, err := openExchange(ctx, log, responses, requests)
	if err != nil {
		return err
	}
	defer x.Close()
	sayReady(0)
	for b := []byte(nil); err == nil; {
		b, err = x.turn(ctx, b)
	}
	return err
}

// deleteTopics deletes the topics of an engine, and those of the exchange beside it.
func (x *exchange) deleteTopics(ctx context.Context) error {
	name := x.name
	answers, err := kadm.NewClient(x.Client).DeleteTopics(ctx, name, name+".history", name+requests, name+responses, name+appends)
	for _, a := range answers {
		if !errors.Is(a.Err, kerr.UnknownTopicOrPartition) {
			err = errors.Join(err, a.Err)
		}
	}
	if err != nil {
		return fmt.Errorf("delete the topics %s*: %w", name, err)
	}
	return nil
}
