package leader

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file checks that the place of a shard that has just been opened belongs to the application.

// checkShelf returns an error if a leader answers, and the shelf that this process has for its shard is empty.
func (e *Engine) checkShelf(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, lookWait)
	defer stop()
	s, err := e.sys.Shelf(ctx)
	if err != nil {
		return nil // a shelf that is away shows nothing
	}
	defer s.Close()
	if files, err := s.Files(ctx); err == nil && len(files) == 0 {
		return errors.New(placeAdvice(e.opts.Shard.Index, "the shard has a leader, but the location of its state is empty"))
	}
	return nil
}

// fits returns an error unless a shard belongs to the same data as the open ones. mu is held.
func (s *siblings) fits(x engine.Shard) error {
	for _, p := range s.places {
		if p.engine == nil {
			continue
		}
		y := p.engine.Shard()
		for shard := range s.places {
			if x.IDs[shard] != 0 && y.IDs[shard] != 0 && x.IDs[shard] != y.IDs[shard] && x.Origin == y.Origin {
				return errors.New(placeAdvice(shard, fmt.Sprintf("shard %d has other data than the other shards have known", shard)))
			}
		}
		if first, second := min(x.Index, y.Index), max(x.Index, y.Index); x.Origin != y.Origin {
			return errors.New(placeAdvice(second, fmt.Sprintf("shard %d has other data than shard %d: one of them belongs to another installation", second, first)))
		}
	}
	return nil
}

// placeAdvice adds the remedy to a text about the wrong place of a shard.
func placeAdvice(shard int, text string) string {
	parameters := fmt.Sprintf("the parameter host.%d, and any other that ends with .%[1]d", shard)
	if shard == 0 {
		parameters = "the host of the URL, and any parameter that ends with .0"
	}
	return fmt.Sprintf("%s. Check %s. If the data is lost, restore a backup into all shards", text, parameters)
}
