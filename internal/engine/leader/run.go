package leader

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	budget "github.com/pawl-go/pawl/internal/sys/memory"
)

// run uses the log whenever that is the duty of this process, until Close.
func (e *Engine) run() {
	defer e.closeDoor()
	for ctx := e.scout.awaitDuty(); ctx != nil; ctx = e.scout.awaitDuty() {
		if e.awaitTurn(ctx) {
			e.attend(ctx)
		}
	}
}

// attend watches the log until ctx ends, and keeps it when there is no leader. A tenure outlasts ctx.
func (e *Engine) attend(ctx context.Context) {
	if sys, ok := e.sys.(Attended); ok {
		defer sys.Attend()()
	}
	const least, most = 20 * time.Millisecond, time.Second
	waits := backoff.Doubling{Wait: least, Most: most}
	for {
		p, err := e.part(ctx)
		if err == nil {
			err = e.take(ctx, p)
		}
		for errors.Is(err, errRaised) {
			e.scout.closed()
			if p, err = e.part(e.life); err == nil {
				err = e.take(ctx, p)
			}
		}
		dismissed := ctx.Err() != nil && errors.Is(err, context.Canceled)
		if !dismissed || e.life.Err() != nil {
			e.reportStart(err)
		}
		if e.scout.closed(); dismissed || e.life.Err() != nil {
			return
		}
		if errors.Is(err, errHandedOver) {
			waits.Wait = least
			continue
		}
		if errors.Is(err, errKept) {
			waits.Wait = least
		}
		if errors.Is(err, errCannotKeep) {
			e.giveUp(err)
		}
		if e.complain(err); backoff.Sleep(ctx, waits.Next()) != nil {
			return
		}
	}
}

// complain notes why this process has no leader, and logs it unless it has just done so.
func (e *Engine) complain(err error) {
	e.mu.Lock()
	again := e.complaint == err.Error()
	e.err, e.complaint = err, err.Error()
	e.mu.Unlock()
	if !again {
		e.opts.Logger.Warn("this process looks for the leader of the engine again", "on", e.sys.String(), "error", err)
	}
}

// take watches until this process is to claim the log, and then is the leader until its tenure is over.
func (e *Engine) take(ctx context.Context, p *part) error {
	e.watched.Store(p.log)
	defer e.watched.Store(nil)
	defer e.remember(p.log)
	if k := p.log.Leader(); e.opts.Shard.Exists && k.Tenure == 0 && k.Lost == 0 && e.unrecorded(home{}) == nil {
		return errors.Join(fmt.Errorf("%w: the log is empty", local.ErrNoShard), p.close())
	}
	e.note(p.log.Leader())
	e.reportStart(nil)
	for {
		if err := e.watch(ctx, p); err != nil {
			return errors.Join(err, p.close())
		}
		e.opts.Logger.Info("there is no leader: this process tries to become the leader", "on", e.sys.String())
		if err := e.listen(); err != nil {
			return errors.Join(fmt.Errorf("%w: %w", errCannotKeep, err), p.close())
		}
		last := p.log.Leader()
		own := e.succeed(last, e.door.home)
		err := p.log.Claim(e.life, own.encode())
		switch {
		case errors.Is(err, tape.ErrRival):
			continue
		case err != nil:
			err = errors.Join(err, p.close())
		default:
			e.scout.claimed(p.log)
			e.remember(p.log)
			err = e.keep(p, e.door, own.Format, last.Damaged)
		}
		e.closeDoor() // also after a claim that failed, since it may count
		if e.life.Err() == nil {
			_ = e.listen() // the next claim tries again
		}
		return err
	}
}

// remember passes the newest frame of a log to the scout.
func (e *Engine) remember(log *tape.Log) {
	k := log.Leader()
	h, _ := e.homes.decode(k.Home) // there may be none
	e.scout.read(k, h, e.mayClaim(k, h))
}

var (
	// errKept is matched when this process has lost its tenure.
	errKept = errors.New("this process is no longer the leader")
	// errHandedOver is matched when it has resigned in favour of a better process.
	errHandedOver = errors.New("this process has handed the shard over")
	// errCannotKeep is matched when this process cannot be the leader until an operator acts.
	errCannotKeep = errors.New("this process cannot act as the leader")
)

// open opens the engine after a claim. The engine owns the log and the shelf from here on.
func (e *Engine) open(p *part, j journal) (*local.Shared, error) {
	if err := errors.Join(p.log.Refresh(e.life), p.encrypted.Use(p.log.DataKey())); err != nil {
		return nil, errors.Join(err, p.close())
	}
	eng, err := local.OpenShared(e.life, j, p.shelf, uint64(p.log.Claimed()), e.cfg.Engine, e.opts)
	// A process that fails to open the engine resigns. If it could not, the log or a rival was the cause.
	if k := p.log.Leader(); err != nil && k.Resigned && k.Tenure == p.log.Claimed() && !errors.Is(err, shelf.ErrFellBack) {
		err = fmt.Errorf("%w: %w", errCannotKeep, err)
	}
	return eng, err
}

// keep has the engine open, and serves it, until this process has lost its tenure or closes.
func (e *Engine) keep(p *part, d *door, format int, behindDamage bool) error {
	began, tenure := time.Now(), p.log.Claimed()
	j := newJournal(p.log, format)
	eng, err := e.open(p, j)
	if err != nil {
		return err
	}
	eng.GatherLonger(e.ways.relayDelay)
	if behindDamage { // other processes can read the log only from a checkpoint behind the damage
		eng.Save(time.Minute)
	}
	server, err := remote.NewServer(eng, remote.ServerConfig{App: e.opts.App, Gather: e.cfg.ResumeTimeout, Logger: e.opts.Logger, Process: e.opts.Process, Lines: e.lineServer(eng)})
	if err != nil {
		return errors.Join(err, eng.Close())
	}
	e.setKept(eng)
	defer e.setKept(nil)
	e.server.Store(server)
	defer e.server.Store(nil)
	stopCouriers := e.startCouriers(eng)
	server.Serve(d.workers, d.home.Token)
	server.Serve(d.inner, d.near.Token)
	e.moved(tenure, d.near)
	var saving sync.WaitGroup
	defer saving.Wait()
	shelved := d.home
	shelved.Format = format
	saveHome := func() { _ = eng.SaveHome(shelved.encode()) } // a shelf that fails ends the engine
	serving, stopServing := context.WithCancel(e.life)
	defer stopServing()
	saving.Go(func() {
		saveHome()
		e.keepRotating(serving, p.log.DataKey(), saveHome)
	})
	eng.PutOffCheckpointsWhile(p.watched.waiting)
	saving.Go(func() { e.keepFindingFaults(serving, eng, p) })
	saving.Go(func() { e.keepFreeing(serving, eng, p.watched) })
	if sys, ok := e.sys.(Rechecked); ok {
		saving.Go(func() { keepRechecking(serving, eng, sys) })
	}
	e.opts.Logger.Info("this process keeps the engine running, as the new leader", "on", e.sys.String(), "address", d.home.Addr, "format", format, "opened in", time.Since(began).Round(time.Millisecond),
		"memory", budget.Current().String())
	if host, _, _ := net.SplitHostPort(d.home.Addr); net.ParseIP(host).IsLoopback() && d.relayed == nil {
		e.opts.Logger.Info("only processes of this machine reach the leader; for other machines add advertise=HOST to the URL")
	}
	select {
	case <-eng.Over():
		err = fmt.Errorf("%w: %w", errKept, eng.Err())
	case <-e.life.Done():
		eng.Save(2 * time.Second)
	case <-e.handOver:
		eng.Save(2 * time.Second)
		err = errHandedOver
	case <-outgrown(eng, format):
		format, _ = eng.DataFormat()
		e.raised, err = raise{tenure, format}, errRaised
		j.claimsAgain.Store(true)
	}
	stopServing()
	err = errors.Join(err, closeServer(server, p.log))
	if errors.Is(err, errHandedOver) {
		err = errors.Join(err, eng.ExpectOwn())
	}
	stopCouriers()
	d.close() // before it resigns, since the next leader may need the port
	return errors.Join(err, eng.Close())
}

// serverCloseWait bounds the wait for the requests that a closing server still handles.
const serverCloseWait = 10 * time.Second

// closeServer gives the log up if the server takes too long. A request that reads an old record would otherwise wait for as long as the log is away.
func closeServer(server *remote.Server, log *tape.Log) error {
	late := time.AfterFunc(serverCloseWait, func() { _ = log.Close() }) // the next leader does not depend on the log's end
	defer late.Stop()
	return server.Close()
}
