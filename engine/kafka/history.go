package kafka

import (
	"context"
	"errors"
	"net/url"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/kafka"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// The engine works without its history, so a fault of that topic prevents no start. It causes a warning then, and not
// only when the first records leave the journal.

// createWait bounds the time by which the topic of the history delays a start.
const createWait = 10 * time.Second

// keepsHistory reports whether the parameters of an engine leave its history on.
func keepsHistory(q url.Values) bool {
	age, noAge := engine.ParseAge(q.Get("history"))
	size, noSize := human.Size(q.Get("history_bytes"))
	return (age > 0 || noAge != nil) && (size > 0 || noSize != nil)
}

func (s *service) historyTopic() kafka.Config {
	c := s.log
	c.Topic, c.ReadBytes = c.Topic+".history", 1
	return c
}

// history opens the topic of the history, and creates it if it is missing.
func (s *service) history(ctx context.Context) (tape.Tape, error) {
	c := s.historyTopic()
	if err := kafka.Create(ctx, c); err != nil {
		return nil, err
	}
	return kafka.Open(ctx, c)
}

func (s *service) prepareHistory(ctx context.Context) {
	ctx, stop := context.WithTimeout(ctx, createWait)
	defer stop()
	if err := kafka.Create(ctx, s.historyTopic()); err != nil {
		s.warnOfHistory(err.Error())
	}
}

func (s *service) warnOfHistory(cause string) {
	s.warned.Do(func() {
		s.logger.Warn("the engine cannot keep its history as it is set up; fix that, or add history=0", "cause", cause)
	})
}

func (s *service) examineHistory(ctx context.Context) engine.Finding {
	const check = "history topic"
	c := s.historyTopic()
	if !s.keepsHistory {
		return engine.Found(check, engine.Fine, "the history is off")
	}
	found, err := kafka.Examine(ctx, c)
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return engine.Found(check, engine.Warning, "%s does not exist: create it like %s, or allow the user Create on it, or add history=0", c.Topic, s.log.Topic)
	case err != nil:
		return engine.Found(check, engine.Warning, "%v", err)
	}
	for _, f := range found {
		if f.Level == engine.Unsafe || f.Level == engine.Warning && f.Check == "rights" {
			s.warnOfHistory(f.Says)
		}
		if f.Level != engine.Fine {
			return engine.Found(check, engine.Warning, "%s", f.Says)
		}
	}
	return engine.Found(check, engine.Fine, "%s keeps its records until the leader deletes them", c.Topic)
}
