package store

import (
	"errors"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// Each write and each sync of a blob file fails in turn, once. The process continues, and no value is saved that cannot be read.
// The last write is the only write whose error stops the store.
func TestAnErrorInABlobFileEndsNoProcess(t *testing.T) {
	var retried, stoppedByWrites int
	for failing, isReached := int32(1), true; isReached; failing++ {
		var operations atomic.Int32
		var wasWrite atomic.Bool
		files := vfs.NewMem()
		open := func(inject func(errorfs.Op) error) *Store {
			s, err := openGuarded(files, inject)
			if err != nil {
				t.Fatal(err)
			}
			return s
		}
		s := &logged{t: t, random: rand.NewChaCha8([32]byte{1}), want: map[string][]byte{}, at: 1}
		s.Store = open(func(op errorfs.Op) error {
			writes := op.Kind != errorfs.OpCreate && op.Kind != errorfs.OpFilePreallocate && op.Kind.ReadOrWrite() == errorfs.OpIsWrite
			if writes && strings.HasSuffix(op.Path, ".blob") && operations.Add(1) == failing {
				wasWrite.Store(op.Kind == errorfs.OpFileWrite)
				return errorfs.ErrInjected
			}
			return nil
		})
		key, value := []byte(keyIn(0, 1)), s.message(100<<10)
		s.save(nil, map[string][]byte{string(key): value, keyIn(0, 2): s.message(100 << 10)}) // the second value fills Pebble's buffer
		err := s.Flush()
		isReached = operations.Load() >= failing
		isStopped := s.Healthy() != nil
		switch {
		case isStopped && err == nil:
			t.Errorf("operation %d: the store has failed, and its flush has not", failing)
		case isStopped && wasWrite.Load():
			stoppedByWrites++
		case isReached && !isStopped:
			retried++
			s.must(s.Flush())
		}
		_ = s.Close() // a store that has failed returns that error again
		reopened := open(nil)
		it, err := reopened.DB.NewIter(nil)
		s.must(err)
		if it.SeekGE(key) && string(it.Key()) == string(key) {
			if got, err := Value(it); err != nil || string(got) != string(value) {
				t.Errorf("operation %d: the value comes back with %d bytes: %v", failing, len(got), err)
			}
		} else if !isStopped {
			t.Errorf("operation %d: the value is lost", failing)
		}
		s.must(errors.Join(it.Close(), reopened.Close()))
	}
	if retried == 0 || stoppedByWrites != 1 {
		t.Errorf("%d errors were retried and %d failed writes have stopped the store, want some and 1", retried, stoppedByWrites)
	}
}
