package dispatch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// The start of a method or a run leaves without an answer. The engine keeps a start reply, for which a run may ask. See decision 222.

// ErrNoAnswer is the error for a question about a start that its maker cannot ask.
var ErrNoAnswer error = &engine.Error{Code: engine.ErrBadMethod, Err: errors.New(
	"it is unknown whether a run started: only the client or the workflow that made the start can ask that")}

// asStarter returns engine.Request.Starter for the starts of the attempt.
func (attempt *Attempt) asStarter() *engine.Starter {
	if attempt.isOpaque() {
		return nil
	}
	req := attempt.req
	s := &engine.Starter{Invocation: req.ID, Type: req.Actor.Type}
	if attempt.run == nil {
		return s
	}
	if s.Step = req.Step; attempt.c.shards != nil {
		s.Group = req.Actor.Group() + ":"
	}
	return s
}

// askForStartReply names the attempt in a start. Each attempt of a method gives the same start the same token, so a retry finds its own run.
func (attempt *Attempt) askForStartReply(start *engine.Request) {
	if start.Starter = attempt.asStarter(); start.Starter == nil || attempt.run != nil {
		return
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	x := attempt.extras()
	if x.starts == nil {
		x.starts = map[engine.ID]startsOfRun{}
	}
	count := x.starts[start.ID].count + 1
	start.StartToken = engine.OnceID(attempt.req.Keys(), attempt.req.Step, fmt.Sprint(engine.StartName, start.ID, count)).StartToken()
	x.starts[start.ID] = startsOfRun{count, attempt.c.inputOfStart(start.Actor, start.Payload, start.StartToken)}
}

// startsOfRun describes the starts that the attempt of a method has made for one id.
type startsOfRun struct {
	count int
	last  startInput
}

// LastHandle returns the handle of a method's latest start of an invocation. It is zero if there is no such start.
func (attempt *Attempt) LastHandle(id engine.ID) Handle {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	return Handle{input: attempt.extras().starts[id].last}
}

// Began begins the step with which a run asks whether a start, which may be nil, has begun a run. The value is true or false in JSON.
func (s *Start) Began() (Pending, error) {
	if s == nil {
		return Pending{}, ErrNoAnswer
	}
	step, err := s.by.Observe("began " + s.of.String())
	if err != nil {
		return Pending{}, err
	}
	return step.Await(s.readStartReply), nil
}

func (s *Start) readStartReply(ctx context.Context) (*engine.Outcome, error) {
	r := s.by
	defer r.watchOtherRun()()
	if err := r.c.commit(ctx, r.attempt.Session().Last()); err != nil { // the start has then arrived in its shard
		return nil, err
	}
	resp, err := s.awaitStartReply(ctx)
	if err != nil {
		return nil, err
	}
	switch answer, err := answerIn(resp, s.of, s.input); {
	case err != nil:
		return &engine.Outcome{Failure: failureOf(err)}, nil
	case answer == engine.StartUnanswered:
		return s.lookAtRun(ctx)
	default:
		return beganOutcome(answer == engine.StartBegan), nil
	}
}

// askAgainAfter ends a wait for a start reply. The engine does not keep the answer that there is none, so a failover may lose that answer.
const askAgainAfter = time.Minute

func (s *Start) awaitStartReply(ctx context.Context) (*engine.Response, error) {
	ask := Offer{Offer: engine.Offer{Kind: engine.OfferWithdrawal, Actor: s.of, Name: engine.StartName, Key: s.key}}
	if s.isNewRun {
		digests := fingerprint.OfNewRun(s.of, s.input)
		ask.Value = fmt.Appendf(nil, "%d %d", digests[0], digests[1])
	}
	for asked := 0; ; asked++ {
		once, stop := context.WithTimeout(ctx, askAgainAfter)
		var resp *engine.Response
		var err error
		s.by.whileIdle(func() { resp, err = s.by.c.responseTo(once, ask) })
		if stop(); err == nil && !isOfParkedRun(resp.Outcome) || err != nil && !engine.CodeOf(err).Retryable() {
			return resp, err
		}
		if err := s.by.pauseBeforeLook(ctx, asked); err != nil {
			return nil, err
		}
	}
}

// lookAtRun answers for a start without a start reply, which stored starts may lack. It parks the asking run unless the
// run with the id is that of the start, or older.
func (s *Start) lookAtRun(ctx context.Context) (*engine.Outcome, error) {
	in, err := s.by.c.session.Operator().Invocation(ctx, s.id)
	switch {
	case err != nil:
	case in.Request.StartToken == s.token, in.Request.StartToken == 0 && in.Request.Created.Equal(s.sent):
		return beganOutcome(true), nil
	case !s.sent.IsZero() && s.hasMet(in.Request):
		return beganOutcome(false), nil
	default:
		err = errors.New("a later run may have the id")
	}
	return nil, s.by.parkFor(ctx, fmt.Errorf("it is unknown whether %v created a run, because the engine did not keep the answer (%w). "+
		"Cancel this run, or deploy code that does not need to know, and resume with --accept recorded", s.step, err))
}

func beganOutcome(began bool) *engine.Outcome {
	return &engine.Outcome{Value: strconv.AppendBool(nil, began)}
}
