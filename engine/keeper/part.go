package keeper

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/engine/shelf"
	"github.com/pawl-go/pawl/engine/tape"
)

// part is the log and the shelf, which a process has open until its tenure ends or the log fails.
type part struct {
	log   *tape.Log
	shelf shelf.Shelf
}

func (p *part) close() error { return errors.Join(p.log.Close(), p.shelf.Close()) }

// part opens log and shelf, and checks that the log still has the frames that this process has read before.
func (e *Engine) part(ctx context.Context) (*part, error) {
	s, err := e.sys.Shelf(ctx)
	if err != nil {
		return nil, err
	}
	p := &part{shelf: shelf.Patient(s, e.opts.Logger)}
	if e.cfg.History != nil {
		p.shelf = vaulted{p.shelf, &vault{open: e.cfg.History}}
	}
	if p.log, err = openLog(ctx, e.sys, p.shelf, e.cfg.Log); err != nil {
		return nil, errors.Join(err, p.shelf.Close())
	}
	has, err := p.log.Has(ctx, e.seen)
	if err != nil {
		return nil, errors.Join(err, p.close())
	}
	if !has {
		e.opts.Logger.Error(tape.ErrLost.Error(), "on", e.sys.String(), "records at least", p.log.Missing(e.seen))
		e.witness()
	}
	return p, nil
}

// openLog reads the log from the newest checkpoint on a shelf to its end.
func openLog(ctx context.Context, sys System, s shelf.Shelf, cfg tape.Config) (*tape.Log, error) {
	t, err := sys.Tape(ctx)
	if err != nil {
		return nil, err
	}
	b, err := local.ReadMark(ctx, s)
	if err != nil {
		return nil, errors.Join(err, t.Close())
	}
	m, err := readMark(b)
	if err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return tape.Open(ctx, t, m, cfg)
}

// Seize claims the log at once, even from a living keeper, and opens the engine without serving it. It is for
// tests of a System. The engine owns the log.
func Seize(ctx context.Context, sys System, cfg Config, o engine.Options) (*local.Shared, *tape.Log, error) {
	e := newEngine(sys, cfg, o)
	e.life = ctx
	p, err := e.part(ctx)
	if err != nil {
		return nil, nil, err
	}
	if err := p.log.Claim(ctx, nil); err != nil {
		return nil, nil, errors.Join(err, p.close())
	}
	eng, err := e.open(p)
	return eng, p.log, err
}
