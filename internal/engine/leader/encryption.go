package leader

import (
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Each log has one data key, which its first claim brings. Each frame and the shelf have it in wrapped form (tape/encrypt.go,
// shelf.Encrypted), so a process has verified its keys before it can claim. The leader rotates the wrapping when the user's first key changes.

// takeKeys reads the parameter for the keys, or the variable. It returns nil if there is neither.
func takeKeys(q Parameters) (*encryption.Keys, error) {
	if q["encryption_key"] != nil { // PostgreSQL would get it as a setting, and log it
		return nil, fmt.Errorf("parameter encryption_key: a URL is no place for a key: write %s=FILE, or set %s", encryption.FileParameter, encryption.Variable)
	}
	isNamed, file := q[encryption.FileParameter] != nil, q.Take(encryption.FileParameter)
	if isNamed && file == "" {
		return nil, fmt.Errorf("parameter %s names no file", encryption.FileParameter)
	}
	return encryption.Load(file)
}

// unwrapNewest is tape.UnwrapNewest on a tape of its own.
func unwrapNewest(ctx context.Context, sys System, keys *encryption.Keys) (bool, error) {
	t, err := sys.Tape(ctx)
	if err != nil {
		return false, err
	}
	defer t.Close()
	return tape.UnwrapNewest(ctx, t, keys)
}

// rotateEvery is the time between two looks of the leader at its keys.
const rotateEvery = time.Second

// keepRotating lets the user's first key wrap the data key, until ctx ends. The next frame has the new wrapping, and so has the next write
// of the shelf, which writeShelf causes.
func (e *Engine) keepRotating(ctx context.Context, key *encryption.DataKey, writeShelf func()) {
	var warned string
	for again := key != nil; again; again = backoff.Sleep(ctx, rotateEvery) == nil {
		last := key.WrappedBy()
		isRotated, err := e.cfg.Keys.Rewrap(key)
		switch {
		case isRotated:
			writeShelf()
			e.opts.Logger.Info("another encryption key wraps the data key", "on", e.sys.String(), "key", key.WrappedBy(), "previous key", last)
			warned = ""
		case err == nil:
			warned = ""
		case err.Error() != warned:
			warned = err.Error()
			e.opts.Logger.Warn("the encryption keys of this process do not match the data, so the process continues with the data key in its memory", "on", e.sys.String(), "error", err)
		}
	}
}

const encryptionCheck = "encryption"

// examineKey says whether a rotation is complete.
func examineKey(keys *encryption.Keys, key *encryption.DataKey) engine.Finding {
	switch isFirst, err := keys.IsFirst(key); {
	case err != nil:
		return engine.Found(encryptionCheck, engine.Warning, "%v", err)
	case !isFirst:
		return engine.Found(encryptionCheck, engine.Warning, "the key %s wraps the data key, and is not the first one in %s. If you are replacing that key, "+
			"keep it until the leader has the same first key. Otherwise put it first, because a leader rotates the data to its first key", key.WrappedBy(), keys)
	}
	return engine.Found(encryptionCheck, engine.Fine, "the first key wraps the data key; its id is %s", key.WrappedBy())
}
