package journals

import (
	"log/slog"
	"runtime"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/queue"
)

// Pawl returns package queue: with its default durability in the jobs that flush, and with queue.Process in the others.
func Pawl() System {
	return System{Name: "pawl queue", Open: func(dir string, flushed bool) (*Journal, error) {
		cfg := queue.Config{Logger: slog.New(slog.DiscardHandler), FlushEvery: time.Hour, Durability: queue.Process}
		if flushed {
			cfg.Durability = queue.EveryAppend
		}
		q, err := queue.Open(dir, cfg)
		if err != nil {
			return nil, err
		}
		return &Journal{
			Append: func(m []byte) error {
				_, err := q.Append(m)
				return err
			},
			Durable: func(m []byte) error {
				_, err := q.Append(m)
				return err
			},
			Read: func() (n int, err error) {
				t := q.NewTailer(0)
				defer t.Close()
				for {
					_, m, ok, err := t.TryNext()
					if err != nil || !ok {
						return n, err
					}
					look(m)
					n++
				}
			},
			Close: q.Close,
		}, nil
	}}
}

// Bare returns a mapped log with allocated pages, without checksums, recovery or other
// processes: the limit of the machine.
func Bare() System {
	return System{Name: "bare mapped log", Open: func(dir string, flushed bool) (*Journal, error) {
		l, err := measure.OpenLogFor(dir, flushed)
		if err != nil {
			return nil, err
		}
		return &Journal{
			Append: func(m []byte) error {
				l.Append(m)
				return nil
			},
			Durable: func(m []byte) error { return l.Wait(l.Append(m)) },
			Read: func() (n int, err error) {
				err = l.Read(func(m []byte) {
					look(m)
					n++
				})
				return n, err
			},
			Close: l.Close,
		}, nil
	}}
}

// look uses a message, so that the compiler does not remove the read.
func look(m []byte) { runtime.KeepAlive(m[len(m)-1]) }
