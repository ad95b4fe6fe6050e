package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// A backup waits for the checkpoint that is under way, and for the commit of its last record. On a full disk
// either may never end, so the backup fails with the cause.

// backupPatience is how long a backup waits for a commit.
const backupPatience = 10 * time.Second

// excludeCheckpoints is saver.exclude, unless the checkpoint that is under way cannot be written or committed.
func (e *Engine) excludeCheckpoints(ctx context.Context) (end func(), err error) {
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	for looked := false; ; looked = true {
		select {
		case e.saver.busy <- struct{}{}:
			return func() { <-e.saver.busy }, nil
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-look.C:
		}
		if err := e.st.FlushError(); looked && err != nil {
			return nil, unavailable(fmt.Errorf("a checkpoint cannot be written: %w; free some space on the disk of %s, and try again", err, e.set.dir))
		}
		e.st.BeginFlush() // the error may be old; the store repeats a flush that fails
		if err := e.awaitCommit(ctx, engine.Position(e.last.Load())); err != nil {
			return nil, err
		}
	}
}

// awaitCommit is wait, for at most backupPatience.
func (e *Engine) awaitCommit(ctx context.Context, at engine.Position) error {
	ctx, cancel := context.WithTimeoutCause(ctx, backupPatience, errNoCommit)
	defer cancel()
	return e.wait(ctx, at)
}

var errNoCommit = unavailable(errors.New("the engine has committed nothing for " + backupPatience.String() +
	": a disk is full or hangs, or too few hosts or no database answer; pawl doctor names the cause"))
