package leader

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// A copy of all shards has a line to each leader. At each local.Meeting the leader sends an empty response, and waits for an empty
// request. After the last meeting the leaders send their parts, one after the other.

const (
	// exportAttempts bounds the attempts to agree on a moment, which fail if a leader changes meanwhile.
	exportAttempts = 3
	// partBytes is the size after which a response of a part ends.
	partBytes = 256 << 10
)

// Export implements engine.Exporter.
func (e *Engine) Export(ctx context.Context, give func(record []byte) error) error {
	return e.Client.Export(pinned(ctx), give)
}

// Export implements engine.Exporter. The copy has a part for each shard, in their order.
func (s *Shards) Export(ctx context.Context, give func(record []byte) error) (err error) {
	for range exportAttempts {
		var agreed bool
		if agreed, err = s.tryExport(ctx, give); agreed {
			return err
		}
		if backoff.Sleep(ctx, time.Second) != nil {
			break
		}
	}
	return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("export: %w", err)}
}

func (s *Shards) tryExport(ctx context.Context, give func(record []byte) error) (agreed bool, err error) {
	ctx, closeLines := context.WithCancel(pinned(ctx))
	defer closeLines()
	lines := make([]*remote.Line, len(s.opened))
	for i := range lines {
		if lines[i], err = s.line(ctx, i); err != nil {
			return false, fmt.Errorf("shard %d: %w", i, err)
		}
	}
	for range local.Meetings {
		for i, l := range lines {
			if err := l.Send(&request{Export: true}, lineWait); err != nil {
				return false, fmt.Errorf("shard %d: %w", i, err)
			}
		}
		for i, l := range lines {
			if _, err := receivePart(l); err != nil {
				return false, fmt.Errorf("shard %d: %w", i, err)
			}
		}
	}
	for i, l := range lines {
		if err := copyPart(l, give); err != nil {
			return true, fmt.Errorf("export shard %d: %w", i, err)
		}
	}
	return true, nil
}

func receivePart(l *remote.Line) (r response, err error) {
	if err = l.Receive(&r, backup.Patience); err == nil && r.Error != "" {
		err = errors.New(r.Error)
	}
	return r, err
}

func copyPart(l *remote.Line, give func(record []byte) error) error {
	err := l.Send(&request{Export: true}, lineWait)
	for r := (response{}); err == nil && !r.End; {
		r, err = receivePart(l)
		for i := 0; i < len(r.Records) && err == nil; i++ {
			err = give(r.Records[i])
		}
	}
	return err
}

// exportPart is the leader's side.
func exportPart(ctx context.Context, eng *local.Shared, l *remote.Line) {
	meet := func(ctx context.Context) error {
		defer context.AfterFunc(ctx, l.Close)()
		if err := l.Send(&response{}, lineWait); err != nil {
			return err
		}
		return l.Receive(&request{}, 0) // the parts before this one may take hours
	}
	var part response
	size := 0
	err := eng.ExportShard(ctx, meet, func(record []byte) error {
		if part.Records, size = append(part.Records, slices.Clone(record)), size+len(record); size < partBytes {
			return nil
		}
		defer func() { part.Records, size = nil, 0 }()
		return l.Send(&part, backup.Patience)
	})
	if part.End = true; err != nil {
		part = response{Error: err.Error()}
	}
	_ = l.Send(&part, backup.Patience) // without its end the part does not count
}
