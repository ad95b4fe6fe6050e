package hosts

import (
	"context"
	"errors"
	"fmt"
)

// Each calls read for every host after the run, with its name and the URL of its
// engine, which read opens and closes. Each host in turn is the source in this process,
// the last source first, so the answers come from the state that the host itself has
// applied. Errors contain the name of the host.
func (h *Hosts) Each(ctx context.Context, read func(name, engine string) error) error {
	for turn := range names {
		if turn > 0 {
			h.source = (h.source + 1) % len(names)
		}
		if err := h.readOne(ctx, turn == 0, read); err != nil {
			return fmt.Errorf("host %s: %w", names[h.source], err)
		}
	}
	return nil
}

// readOne calls read for one host. The last source continues by itself when it opens;
// the others must take over, which requires the promise of a standby.
func (h *Hosts) readOne(ctx context.Context, goesOn bool, read func(name, engine string) error) error {
	if err := h.end(h.source); err != nil {
		return err
	}
	name, engine := names[h.source], h.on(h.source).Engine()
	if goesOn {
		return read(name, engine)
	}
	before := (h.source + len(names) - 1) % len(names) // was the source, and would continue as such
	if err := h.end(before); err != nil {
		return err
	}
	other := (h.source + 1) % len(names)
	if err := h.standBy(ctx, other); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	took := make(chan error, 1)
	go func() { took <- h.command(ctx, name, nil) }()
	err := read(name, engine)
	stop(errors.New("the host was read"))
	return errors.Join(err, <-took)
}

// end kills a standby.
func (h *Hosts) end(host int) error {
	life := h.standbys[host]
	if life == nil {
		return nil
	}
	h.standbys[host] = nil
	err := life.Kill()
	for range life.Events { // Wait requires that they were read
	}
	_ = life.Wait() // returns an error, because it was killed
	return err
}
