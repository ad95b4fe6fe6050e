// Package divide restores the copy of one log, or of some shards, into a multiple of that number of shards.
//
// The copy of an application with shards is the copies of its shards, one after the other. Each of these parts is divided alone, so
// no ledgers merge. Memory holds an index of ids, and the changes of the ledgers since their last checkpoints. The copy is read up
// to four times:
//
//	copy.go    finds the parts, and the changes that lie over each ledger
//	trees.go   notes the actor of each id
//	spans.go   follows the links between ids, and refuses open trees that span groups
//	deal.go    gives each record and each entry of a ledger to its shard; ledger.OwnerOf has the rule for each map
package divide

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Plan describes how a copy is restored into a number of shards.
type Plan struct {
	// NoRedo counts the ended runs that have links to other groups. They keep their ids and results, but not the steps that a redo needs.
	NoRedo int

	copied *copied
}

// NewPlan reads a copy, and returns the error with which a restore would refuse it. For open trees that span groups that is a
// *SpanError, which comes with the plan. The records are read several times.
func NewPlan(ctx context.Context, records iter.Seq2[[]byte, error], shards int) (*Plan, error) {
	src := &copied{records: records}
	if err := src.outline(ctx); err != nil {
		return nil, err
	}
	d := &Plan{copied: src}
	if err := checkMultiple(len(src.parts), shards); err != nil {
		return nil, err
	}
	if shards == len(src.parts) {
		return d, nil
	}
	spans, err := src.findTrees(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range src.parts {
		d.NoRedo += p.trees.noRedo
	}
	if spans.Count > 0 {
		return d, spans
	}
	return d, nil
}

func checkMultiple(from, shards int) error {
	if shards > 0 && shards <= engine.MostShards && shards%from == 0 {
		return nil
	}
	var possible []string
	for n := from; n <= engine.MostShards; n += from {
		possible = append(possible, strconv.Itoa(n))
	}
	if from == 1 {
		return fmt.Errorf("a copy cannot be restored into %d shards: choose a number from 1 to %d", shards, engine.MostShards)
	}
	return fmt.Errorf("the copy has %d shards, which can be divided but not merged, so it cannot be restored into %d: restore it into PostgreSQL or Kafka, with shards set to one of %s",
		from, shards, strings.Join(possible, ", "))
}

// Fill imports the copy into as many engines as the plan has shards. The import of the first engine ends last, so that engine cannot
// be opened after any interruption.
func (d *Plan) Fill(ctx context.Context, into []engine.Archive) (err error) {
	feeds := make([]*feed, len(into))
	for i, a := range into {
		feeds[i] = startFeed(ctx, a, i)
		defer feeds[i].end() //nolint:errcheck // after an error the other imports only lack their ends
		if err := feeds[i].await(); err != nil {
			return err
		}
	}
	if err := d.copied.deal(ctx, feeds); err != nil {
		return err
	}
	for i := len(feeds) - 1; i >= 0 && err == nil; i-- {
		if err = feeds[i].give(feeds[i].last); err == nil {
			err = feeds[i].end()
		}
	}
	return err
}

// feed hands records to the import of one shard. Only one of the two goroutines runs at a time.
type feed struct {
	last []byte // the record that ends the shard's copy

	records chan []byte
	wants   chan struct{}
	done    chan struct{}
	ended   bool
	err     error // is set before done is closed
}

func startFeed(ctx context.Context, a engine.Archive, shard int) *feed {
	f := &feed{records: make(chan []byte), wants: make(chan struct{}), done: make(chan struct{})}
	go func() {
		defer close(f.done)
		if err := a.Import(ctx, f.all); err != nil {
			f.err = fmt.Errorf("shard %d: %w", shard, err)
		}
	}()
	return f
}

func (f *feed) all(yield func([]byte, error) bool) {
	for {
		f.wants <- struct{}{}
		if b, more := <-f.records; !more || !yield(b, nil) {
			return
		}
	}
}

// await returns when the import wants a record.
func (f *feed) await() error {
	select {
	case <-f.wants:
		return nil
	case <-f.done:
		return cmp.Or(f.err, errors.New("import: a shard has not taken all records"))
	}
}

// give returns when the import has used the record.
func (f *feed) give(b []byte) error {
	f.records <- b
	return f.await()
}

// end returns the result of the import.
func (f *feed) end() error {
	if !f.ended {
		f.ended = true
		close(f.records)
	}
	<-f.done
	return f.err
}
