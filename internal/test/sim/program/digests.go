package program

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A digest is a workflow whose runs follow each other under one id, and share a lock. Each run receives a few notes, takes the lock
// with a Finally, polls a job whose id is its progress, and mails the notes. This file has its code, digestclients.go its clients and
// its operator, and digestworld.go the outside with the checks.

const (
	digestType      = "Digest"
	digestChildType = "DigestChild"
	digestUndoType  = "DigestUndo"
	digestAgentType = "DigestAgent" // starts subscriptions
	digestNote      = "note"
	// briefKeep is shorter than most undos of a digest.
	briefKeep = time.Second
)

// The names of the steps of a digest, beside stepAudit and stepWork.
const (
	stepLock   = "lock"
	stepExport = "export"
	stepMail   = "mail"
	stepChild  = "child"
)

func isOfDigests(actorType string) bool { return strings.HasPrefix(actorType, digestType) }

// digest is an attempt of a digest, of its child, or of one of their undos.
type digest struct {
	*desk
	counts func() bool // reports whether its worker is alive
	name   string      // is the id of the digest, and the name of its lock
}

// runDigest is the code of all four types. The input of a run is the name of its lock, and a seed.
func (w *world) runDigest(attempt *dispatch.Attempt, counts func() bool) dispatch.Result {
	name, input, _ := strings.Cut(string(attempt.Request().Payload), " ")
	seed, _ := strconv.ParseUint(input, 10, 64)
	d := &digest{desk: &desk{Rand: rand.New(rand.NewPCG(seed, 0)), w: w, attempt: attempt, seed: seed}, counts: counts, name: name}
	var err error
	switch attempt.Self().Type {
	case digestUndoType:
		err = d.undo(input)
	case digestChildType:
		err = d.underLock()
	case digestAgentType:
		err = d.startForClient()
	default:
		err = d.serve()
	}
	switch {
	case errors.Is(err, errRefused):
		return failed(scriptFails)
	case engine.CodeOf(err) == engine.ErrCanceled:
		return dispatch.Result{Failure: engine.FailureOf(err)}
	case err != nil:
		res := again(-1)
		res.Retry.Unasked = true
		return res
	case attempt.Self().Type == digestType && seed%5 == 4:
		return dispatch.Result{Tail: &dispatch.Tail{To: attempt.Self(), Method: engine.WorkflowMethod, Payload: fmt.Append(nil, name, " ", seed+1)}}
	}
	return dispatch.Result{}
}

// mailNotes has the steps of a digest. Some runs fail once, before their lock or under it.
func (d *digest) mailNotes() error {
	auditsAt, delegates, drops := d.IntN(8), d.IntN(4) == 0, d.IntN(3) == 0
	notes, err := d.receive()
	if notes == nil {
		return err
	}
	audit := func() error {
		return d.act(d.attempt, stepAudit, "", dispatch.RepeatStep, func(string) error { return d.w.audit(d.seed, 0) })
	}
	if auditsAt == 0 {
		err = audit()
	}
	if err == nil && delegates {
		err = d.delegate()
	}
	if err == nil {
		err = d.underLock()
	}
	if err == nil && auditsAt == 1 {
		err = audit()
	}
	if err == nil {
		err = d.act(d.attempt, stepMail, strings.Join(notes, " "), dispatch.KeepStep, func(key string) error {
			d.w.mails(d, key, notes)
			return nil
		})
	}
	if err == nil && drops {
		err = d.attempt.Run().DropUndos()
	}
	return err
}

// receive returns nil if no note comes in time.
func (d *digest) receive() (notes []string, _ error) {
	q, err := d.attempt.AskBatch(d.attempt, digestNote, nil, nil, d.seconds(8), engine.Batch{Most: 1 + d.IntN(2)})
	if err != nil {
		return nil, err
	}
	o, err := q.Wait(d.attempt)
	if err != nil || o.Failure != nil {
		return nil, err
	}
	for _, a := range eventsIn(q, engine.Answered{Outcome: *o}) {
		notes = append(notes, string(a.Value))
	}
	if !d.attempt.Rehearsed() {
		d.w.receivesNotes(d.attempt.Request(), notes)
	}
	return notes, nil
}

// delegate waits for a child, which takes the same lock.
func (d *digest) delegate() error {
	child := engine.Actor{Type: digestChildType, ID: fmt.Sprint(d.name, d.seed)}
	q, err := d.attempt.Delegate(d.attempt, stepChild, dispatch.Call{To: child, Method: engine.WorkflowMethod, Payload: fmt.Append(nil, d.name, " ", d.Uint32())})
	if err != nil {
		return err
	}
	o, err := q.Wait(d.attempt)
	if err == nil && o.Failure != nil {
		return errRefused
	}
	return err
}

// underLock takes the lock, and works under it. Some runs meet a bug once.
func (d *digest) underLock() error {
	works, exports, hasBug, span := d.IntN(2) == 0, d.IntN(2) == 0, d.IntN(5) == 0, d.seconds(4)
	err := d.withUndo(stepLock, true, func(action *dispatch.Action) error {
		d.w.takesLock(d, action.Key())
		return action.End(&engine.Outcome{})
	})
	if err == nil && works {
		err = d.sleep(stepWork, span)
	}
	if err == nil && hasBug && !d.attempt.Rehearsed() && d.w.audit(d.seed, 1) != nil {
		panic(scripted("the bug of a digest"))
	}
	if err == nil && exports {
		err = d.withUndo(stepExport, false, d.export)
	}
	return err
}

// withUndo runs an action that has an undo function. Its code records the outcome.
func (d *digest) withUndo(name string, finally bool, code func(*dispatch.Action) error) error {
	undo := &dispatch.Call{To: engine.Actor{Type: digestUndoType}, Method: engine.UndoMethod, Finally: finally}
	action, err := d.attempt.NewAction(name, []byte(d.name+" "+name), undo)
	if err == nil {
		err = action.Begin(d.attempt)
	}
	if err != nil || action.Kept != nil {
		return err
	}
	defer action.Close()
	return code(action)
}

// export submits a job unless it has one, commits the job's id, and polls the job until it is done. The error for a
// lost job parks some runs.
func (d *digest) export(action *dispatch.Action) error {
	ctx, cancel := context.WithCancel(d.attempt)
	defer cancel()
	action.OnCancel(cancel)
	for {
		id, _ := strconv.Unquote(string(action.Saved()))
		if id == "" {
			id = d.w.submitsJob(d, action.Key())
			if err := action.Save(context.WithoutCancel(ctx), action.Turn(), strconv.AppendQuote(nil, id), true); err != nil {
				return err
			}
			d.w.commitsJob(id)
		}
		answer := d.w.pollsJob(id)
		if answer == nil {
			return action.End(&engine.Outcome{})
		}
		err := action.Interrupted()
		switch f := (&engine.Failure{Message: answer.Error()}); {
		case err != nil:
		case errors.Is(answer, errJobIsLost) && d.seed%2 == 0:
			action.Backoff.Attempts = 1
			_, err = action.Failed(d.attempt, fate.Ending{Kind: fate.Unknown}, f)
		default:
			err = action.Again(d.attempt, f, time.Second+time.Duration(d.seed%1000)*time.Microsecond)
		}
		if err != nil {
			return err
		}
	}
}

// undo frees the lock, or stops the job. It takes up to six seconds, and some undos are refused once.
func (d *digest) undo(step string) error {
	u := d.attempt.Request().Undo
	luck := uint64(crc32.ChecksumIEEE([]byte(u.Of.String())))
	return d.act(d.attempt, "undo", "", dispatch.Undeclared, func(string) error {
		if d.w.linger(d.attempt, time.Duration(1+luck%6_000_000)*time.Microsecond) != nil {
			return errNoAnswer // the attempt has ended, so nothing is recorded
		}
		if luck%7 == 0 && d.w.audit(luck, 2) != nil {
			return errRefused
		}
		if step == stepLock {
			d.w.freesLock(d.name, u.Of.String())
		} else {
			id, _ := strconv.Unquote(string(u.Progress))
			d.w.stopsJob(id)
		}
		return nil
	})
}
