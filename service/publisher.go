package service

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/queue"
)

// Publisher writes messages to a queue, for services to read. Its methods may be
// called concurrently.
type Publisher struct {
	q     *queue.Queue
	codec Codec
	now   func() time.Time
	names typeNames
}

// PublisherConfig holds the settings of a Publisher. The zero value is ready for
// use.
type PublisherConfig struct {
	Codec Codec            // nil: JSON
	Now   func() time.Time // returns the time for messages; nil: time.Now
}

// NewPublisher returns a publisher for a queue that is open for appending. It must
// not be the output queue of a service.
func NewPublisher(q *queue.Queue, cfg PublisherConfig) *Publisher {
	p := &Publisher{q: q, codec: cfg.Codec, now: cfg.Now}
	if p.codec == nil {
		p.codec = JSON
	}
	if p.now == nil {
		p.now = time.Now
	}
	return p
}

// Publish appends a message and returns its index. It is as durable as the queue's
// Append makes it: by default it is on the disk. Errors are those of the codec and of Append.
func (p *Publisher) Publish(msg any) (queue.Index, error) {
	b, err := p.Encode(nil, msg)
	if err != nil {
		return 0, err
	}
	return p.q.Append(b)
}

// Encode appends the entry that Publish would write to b. Use it for batches and
// for replicated queues.
func (p *Publisher) Encode(b []byte, msg any) ([]byte, error) {
	f := frame{kind: Message, time: p.now().UnixNano()}
	b, err := appendMessage(b, &f, msg, p.codec, &p.names)
	if err != nil {
		return nil, fmt.Errorf("publish %T: %w", msg, err)
	}
	return b, nil
}
