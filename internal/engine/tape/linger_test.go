package tape_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/queue"
)

func TestEntryLingersForAMillisecondOrUntilAWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := open(t, memtape.NewDisk().Open(), tape.Mark{}, tape.Config{})
		defer l.Close()
		claim(t, l, "a")
		lingering := func() queue.Index {
			synctest.Wait()
			l.LingerBriefly()
			i, err := l.Append([]byte("result"))
			if synctest.Wait(); err != nil || l.Durable() >= i {
				t.Fatalf("the entry has not lingered: %v", err)
			}
			return i
		}
		for range 2 {
			i := lingering()
			time.Sleep(time.Millisecond)
			if synctest.Wait(); l.Durable() < i {
				t.Fatal("the entry is not committed after a millisecond")
			}
			i, began := lingering(), time.Now()
			if err := l.WaitDurable(t.Context(), i); err != nil || time.Since(began) > 0 {
				t.Fatalf("the wait for the entry took %v: %v", time.Since(began), err)
			}
		}
	})
}
