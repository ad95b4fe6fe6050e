package erasure

import (
	"context"
	"errors"
	"reflect"
	"sync"
)

// ErrClosed is the error of a pool that the program has closed.
var ErrClosed = errors.New("the pool is closed")

// pools has the databases of this Go process, by their pools. A database belongs to no app, and after a restart an erasure may come
// before the first transaction.
var pools sync.Map

// AddPool makes a pool known, with the function that runs a statement in it.
func AddPool(pool any, run func(ctx context.Context, statement string) error) {
	if v := reflect.ValueOf(pool); !v.Comparable() {
		pool = new(int)
	} else if !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() { // of a test that runs no transaction
		return
	}
	pools.LoadOrStore(pool, run)
}

// InPools is the argument of [Answer] for a Go program. It forgets the pools that are closed.
func InPools(ctx context.Context, statement string) (databases int, _ error) {
	for pool, run := range pools.Range {
		switch err := run.(func(context.Context, string) error)(ctx, statement); {
		case errors.Is(err, ErrClosed):
			pools.Delete(pool)
		case err != nil:
			return 0, err
		default:
			databases++
		}
	}
	return databases, nil
}
