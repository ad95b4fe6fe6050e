package keeper

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/engine/remote"
	"github.com/pawl-go/pawl/engine/shelf"
	"github.com/pawl-go/pawl/engine/tape"
)

// run watches the log, and keeps it when it is this process's turn, until Close.
func (e *Engine) run(p *part) {
	defer close(e.done)
	if sys, ok := e.sys.(Attended); ok {
		defer sys.Attend()()
	}
	const least, most = 20 * time.Millisecond, time.Second
	for pause := least; ; pause = min(2*pause, most) {
		var err error
		if p == nil {
			p, err = e.part(e.life)
		}
		if err == nil {
			err = e.take(p)
			e.seen = cmp.Or(p.log.Seen(), e.seen)
		}
		p = nil
		if e.life.Err() != nil {
			return
		}
		if errors.Is(err, errKept) {
			pause = least
		}
		if errors.Is(err, errCannotKeep) {
			e.giveUp(err)
		}
		e.complain(err)
		select {
		case <-time.After(pause):
		case <-e.life.Done():
			return
		}
	}
}

// complain notes why this process has no keeper, and logs it unless it has just done so.
func (e *Engine) complain(err error) {
	e.mu.Lock()
	again := e.complaint == err.Error()
	e.err, e.complaint = err, err.Error()
	e.mu.Unlock()
	if !again {
		e.opts.Logger.Warn("this process looks for the keeper of the engine again", "on", e.sys.String(), "error", err)
	}
}

// take watches until it is this process's turn, and then is the keeper until its tenure is over.
func (e *Engine) take(p *part) error {
	e.watched.Store(p.log)
	defer e.watched.Store(nil)
	for {
		if err := e.watch(p); err != nil {
			return errors.Join(err, p.close())
		}
		e.opts.Logger.Info("there is no keeper: this process claims the engine", "on", e.sys.String())
		d, err := openDoor(e.life, e.cfg.Network, e.cfg.Listen, e.cfg.Advertise)
		if err != nil {
			return errors.Join(fmt.Errorf("%w: %w", errCannotKeep, err), p.close())
		}
		last := p.log.Keeper()
		d.home = e.succeed(last, d.home)
		switch err := p.log.Claim(e.life, d.home.encode()); {
		case errors.Is(err, tape.ErrRival):
			d.close()
		case err != nil:
			d.close()
			return errors.Join(err, p.close())
		default:
			e.homes = lastHome{home: d.home} // for witness
			return e.keep(p, d, last.Damaged)
		}
	}
}

var (
	// errKept is matched when this process has lost its tenure.
	errKept = errors.New("this process is no longer the keeper")
	// errCannotKeep is matched when this process cannot be the keeper until an operator acts.
	errCannotKeep = errors.New("cannot keep the engine")
)

// open opens the engine after a claim. The engine owns the log and the shelf from here on.
func (e *Engine) open(p *part) (*local.Shared, error) {
	if err := p.log.Refresh(e.life); err != nil {
		return nil, errors.Join(err, p.close())
	}
	eng, err := local.OpenShared(e.life, journal{p.log}, p.shelf, uint64(p.log.Claimed()), e.cfg.Engine, e.opts)
	// A process that fails to open the engine resigns. If it could not, the log or a rival was the cause.
	if k := p.log.Keeper(); err != nil && k.Resigned && k.Tenure == p.log.Claimed() && !errors.Is(err, shelf.ErrFellBack) {
		err = fmt.Errorf("%w: %w", errCannotKeep, err)
	}
	return eng, err
}

// keep has the engine open, and serves it, until this process has lost its tenure or closes.
func (e *Engine) keep(p *part, d *door, behindDamage bool) error {
	began, tenure := time.Now(), p.log.Claimed()
	eng, err := e.open(p)
	if err != nil {
		d.close()
		return err
	}
	if behindDamage { // other processes can read the log only from a checkpoint behind the damage
		eng.Save(time.Minute)
	}
	server, err := remote.NewServer(eng, remote.ServerConfig{App: e.opts.App, Gather: e.cfg.ResumeTimeout, Logger: e.opts.Logger})
	if err != nil {
		d.close()
		return errors.Join(err, eng.Close())
	}
	e.setKept(eng)
	defer e.setKept(nil)
	server.Serve(d.outer, d.home.Token)
	server.Serve(d.inner, d.near.Token)
	e.moved(tenure, d.near)
	e.opts.Logger.Info("this process keeps the engine", "on", e.sys.String(), "address", d.home.Addr, "opened in", time.Since(began).Round(time.Millisecond))
	if host, _, _ := net.SplitHostPort(d.home.Addr); net.ParseIP(host).IsLoopback() {
		e.opts.Logger.Info("only processes of this machine reach the keeper; for other machines add advertise=HOST to the URL")
	}
	select {
	case <-eng.Over():
		err = fmt.Errorf("%w: %w", errKept, eng.Err())
	case <-e.life.Done():
		eng.Save(2 * time.Second)
	}
	return errors.Join(err, server.Close(), eng.Close())
}
