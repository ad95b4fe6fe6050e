package repairs

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
)

// This file has the statements that continue after an error.

// programWithHandlers returns a loop or a fall-back among other statements.
func programWithHandlers(seed uint64) block {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 3))}
	others := []verb{pay, mail, debit, sleep, bug, call, server}
	b := slices.Concat(g.upTo(1, others...), block{g.step(oneOf(g.Rand, loop, loop, fallBack), 1, false)}, g.upTo(1, others...))
	if b = append(b, g.upTo(1, veto, veto, mistake, bug)...); g.IntN(4) != 0 {
		return b
	}
	outer := g.step(oneOf(g.Rand, server, child), 1, false)
	outer.Blocks = []block{b}
	return block{outer}
}

func (g *generator) upTo(n int, verbs ...verb) (b block) {
	for range g.IntN(n + 1) {
		b = append(b, g.step(oneOf(g.Rand, verbs...), 1, false))
	}
	return b
}

// rounds returns the blocks of a loop. Each round migrates a table on its own server, and all rounds have the same declarations.
func (g *generator) rounds(declares uint8) (all []block) {
	names, ofTable := oneOf(g.Rand, "", sharesNames, sharesNames), uint8(g.IntN(2))
	how := names
	if names == sharesNames && declares%4 == 1 {
		how = lacksInput
	}
	for range 2 + g.IntN(2) {
		table := g.step(migrate, 2, false)
		table.Style, table.Declares = how, ofTable
		inner := slices.Concat(g.upTo(1, mistake, mistake, veto, bug, pay), block{table}, g.upTo(g.IntN(2), mistake, mail, sleep, fallBack))
		g.steps++
		all = append(all, block{{ID: g.steps, Verb: server, Style: names, Declares: declares, Blocks: []block{inner}}})
	}
	return all
}

func (s *shop) loop(ctx context.Context, x step, inner task) error {
	var all []error
	for _, inner.Block = range x.Blocks {
		if err := s.perform(ctx, inner); err != nil {
			all = append(all, err)
		}
	}
	return s.words.wrap(x.name(), all...)
}

// cards returns the two charges of a fall-back.
func (s step) cards() (first, second step) {
	return step{ID: s.ID, Verb: cardA, Trouble: declined, Declares: s.Declares}, step{ID: s.ID, Verb: cardB, Declares: s.Declares}
}

func (s *shop) fallBack(ctx context.Context, x step, server string) error {
	first, second := x.cards()
	if err := s.act(ctx, first, server); !errors.Is(err, s.words.declined) {
		return err
	}
	return s.act(ctx, second, server)
}
