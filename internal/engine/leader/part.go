package leader

import (
	"cmp"
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// part is the log and the shelf, which a process has open until its duty or its tenure ends, or the log fails.
type part struct {
	log       *tape.Log
	watched   *watchedShelf
	encrypted *shelf.Encrypted // lies above watched
	shelf     shelf.Shelf      // that one, with the vault if there is one
}

func (p *part) close() error { return errors.Join(p.log.Close(), p.shelf.Close()) }

// part opens log and shelf, and checks that the log still has the frames that this process knows of.
func (e *Engine) part(ctx context.Context) (*part, error) {
	seen, losses := e.scout.remembered() // first, since bulletins may name frames behind the end that it will read
	s, err := e.sys.Shelf(ctx)
	if err != nil {
		return nil, err
	}
	p := &part{watched: &watchedShelf{Shelf: s}}
	p.encrypted = shelf.Encrypt(shelf.Patient(p.watched, e.opts.Logger), e.cfg.Keys)
	if p.shelf = p.encrypted; e.cfg.History != nil {
		p.shelf = vaulted{p.encrypted, &vault{open: e.cfg.History, key: p.encrypted.DataKey}}
	}
	if p.log, err = openLog(ctx, observed{e.sys, e.scout}, p.encrypted, e.cfg); err != nil {
		return nil, errors.Join(err, p.shelf.Close())
	}
	has, err := p.log.Has(ctx, seen)
	if err != nil {
		return nil, errors.Join(err, p.close())
	}
	if !has {
		e.opts.Logger.Error(tape.ErrLost.Error(), "on", e.sys.String(), "records at least", p.log.Missing(seen))
		e.witness(losses)
	}
	if err := e.showWitnessed(ctx, p.log); err != nil {
		return nil, errors.Join(err, p.close())
	}
	return p, nil
}

// observed is a system whose tapes tell a scout of their answers.
type observed struct {
	System
	scout *scout
}

func (o observed) Tape(ctx context.Context) (tape.Tape, error) {
	t, err := o.System.Tape(ctx)
	return observedTape{t, o.scout}, err
}

type observedTape struct {
	tape.Tape
	scout *scout
}

func (t observedTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	frames, err := t.Tape.Read(ctx, from)
	t.scout.answered(err)
	return frames, err
}

func (t observedTape) Ends(ctx context.Context) (first, next int64, err error) {
	first, next, err = t.Tape.Ends(ctx)
	t.scout.answered(err)
	return first, next, err
}

// openLog reads the log from the newest checkpoint on a shelf to its end. That verifies the keys, and writes nothing.
func openLog(ctx context.Context, sys System, s *shelf.Encrypted, cfg Config) (*tape.Log, error) {
	log, err := openAtMark(ctx, sys, s, cfg)
	if _, isOfKey := errors.AsType[*encryption.KeyError](err); !isOfKey || cfg.Keys == nil {
		return log, err
	}
	if fits, newer := unwrapNewest(ctx, sys, cfg.Keys); !fits {
		return nil, cmp.Or(newer, err)
	}
	return openAtMark(ctx, sys, s, cfg)
}

func openAtMark(ctx context.Context, sys System, s *shelf.Encrypted, cfg Config) (*tape.Log, error) {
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
	cfg.Log.Keys, cfg.Log.DataKey = cfg.Keys, s.DataKey()
	return tape.Open(ctx, t, m, cfg.Log)
}

// Seize claims the log at once, even from a living leader, and opens the engine without serving it. It is for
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
	eng, err := e.open(p, newJournal(p.log, local.Format))
	return eng, p.log, err
}
