package leader

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// ErrNoLoss is matched when AcceptLoss finds nothing to accept.
var ErrNoLoss = errors.New("the engine has not stopped for lost records, so nothing was changed: pawl doctor says what else it lacks")

// AcceptLoss lets the engine of a URL continue, after it has stopped since its log has lost records. It returns the loss that the log
// then records. It needs no leader, and does not apply to later losses.
func AcceptLoss(ctx context.Context, u *url.URL, o engine.Options) (engine.Loss, error) {
	urls, err := shardURLs(u)
	switch {
	case err != nil:
		return engine.Loss{}, err
	case len(urls) > 1:
		return engine.Loss{}, errors.New(shardsCannotAccept)
	}
	sys, cfg, err := Resolve(ctx, u, o)
	if err != nil {
		return engine.Loss{}, err
	}
	cfg.Log.Damaged = nil // only a leader can save the state behind the damage
	return newEngine(sys, cfg, o).acceptLoss(ctx)
}

// acceptLoss makes the claim that records the loss, and resigns, so that the processes of the application claim as after any other leader.
// It opens no engine, so this program does not upgrade the data. The claim has no address, and no worker turns to it.
func (e *Engine) acceptLoss(ctx context.Context) (_ engine.Loss, err error) {
	p, err := e.part(ctx)
	if err != nil {
		return engine.Loss{}, err
	}
	defer func() { err = errors.Join(err, p.close()) }()
	for {
		k := p.log.Leader()
		own := e.succeed(k, home{})
		switch {
		case k.Lost == 0:
			return engine.Loss{}, ErrNoLoss
		case own.Format > local.Format:
			return engine.Loss{}, fmt.Errorf("the data has format %d, and this program reads format %d: use a newer pawl", own.Format, local.Format)
		}
		if err := p.log.Claim(ctx, own.encode()); err == nil {
			return own.Losses[len(own.Losses)-1], p.log.Resign(ctx)
		} else if !errors.Is(err, tape.ErrRival) {
			return engine.Loss{}, err
		}
	}
}
