package main

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// counted is a system that counts the traffic of its log and its shelf, and can slow the shelf.
type counted struct {
	leader.System
	reads, read, logRead, written atomic.Int64

	readDelay atomic.Int64 // nanoseconds that are added to each read of the shelf
	frozen    atomic.Bool  // no write of the shelf ends, as if the leader had died
}

func (c *counted) Tape(ctx context.Context) (tape.Tape, error) {
	t, err := c.System.Tape(ctx)
	return countedTape{t, c}, err
}

func (c *counted) Shelf(ctx context.Context) (shelf.Shelf, error) {
	s, err := c.System.Shelf(ctx)
	return countedShelf{s, c}, err
}

type countedTape struct {
	tape.Tape
	c *counted
}

func (t countedTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	return t.count(t.Tape.Read(ctx, from))
}

func (t countedTape) ReadSome(ctx context.Context, from int64, bytes int) ([]tape.Frame, error) {
	return t.count(t.Tape.ReadSome(ctx, from, bytes))
}

func (t countedTape) count(frames []tape.Frame, err error) ([]tape.Frame, error) {
	t.c.reads.Add(1)
	for _, f := range frames {
		t.c.read.Add(int64(len(f.Data)))
		t.c.logRead.Add(int64(len(f.Data)))
	}
	return frames, err
}

type countedShelf struct {
	shelf.Shelf
	c *counted
}

func (s countedShelf) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	time.Sleep(time.Duration(s.c.readDelay.Load()))
	b, err := s.Shelf.Read(ctx, id, off, n)
	s.c.reads.Add(1)
	s.c.read.Add(int64(len(b)))
	return b, err
}

func (s countedShelf) Write(ctx context.Context, changes []shelf.Change) error {
	if s.c.frozen.Load() {
		<-ctx.Done()
		return context.Cause(ctx)
	}
	for _, c := range changes {
		s.c.written.Add(int64(len(c.Data)))
	}
	return s.Shelf.Write(ctx, changes)
}
