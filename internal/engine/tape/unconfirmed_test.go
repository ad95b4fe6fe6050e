package tape_test

import (
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

// unconfirmed is a tape whose frames can be read before they are safe, as on PostgreSQL after a wait for a replica was canceled.
type unconfirmed struct {
	tape.Tape
	answers chan func() // nil: answer at once
}

func (u *unconfirmed) Append(frame []byte, done func(int64, error)) {
	answers := u.answers
	u.Tape.Append(frame, func(at int64, err error) {
		if answers == nil {
			done(at, err)
		} else {
			answers <- func() { done(at, err) }
		}
	})
}

func TestFrameThatIsReadCountsOnlyWhenItIsSafe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := memtape.NewDisk()
		u := &unconfirmed{Tape: disk.Open()}
		l := open(t, u, tape.Mark{}, tape.Config{InFlight: 2})
		defer l.Close()
		claim(t, l, "a")
		synctest.Wait()
		u.answers = make(chan func(), 8) // has room for all frames of the test
		disk.Write(nil)                  // the leader has to read the log to judge its next frame
		first, _ := l.Append([]byte("first"))
		synctest.Wait()
		second, _ := l.Append([]byte("second"))
		synctest.Wait()
		(<-u.answers)()
		if synctest.Wait(); l.Durable() != first {
			t.Errorf("entry %v counts, and only %v is safe", l.Durable(), first)
		}
		(<-u.answers)()
		if synctest.Wait(); l.Durable() != second {
			t.Errorf("entry %v is safe, and %v counts", second, l.Durable())
		}
	})
}
