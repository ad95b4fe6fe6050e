package socket

import (
	"runtime"
	"testing"
	"time"
)

// patientBell has no deadline, so that only a ring or Close ends a wait.
func patientBell(t *testing.T) *Bell[int] {
	b := NewBell[int]()
	t.Cleanup(b.Close)
	b.until = time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	return b
}

// awaiting starts a wait, and returns a channel that is closed at its end.
func awaiting(b *Bell[int], ch *chan int) <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		b.Await(ch, time.Time{})
	}()
	for b.awaited.Load() == nil {
		runtime.Gosched()
	}
	return ended
}

func TestNoRingIsLost(t *testing.T) {
	b, asked, answers := patientBell(t), make(chan int), make(chan int, 1)
	defer close(asked)
	go func() {
		for n := range asked {
			b.Ring() // too early
			answers <- n
			b.Ring()
		}
	}()
	for n := range 10_000 {
		asked <- n
		if b.Await(&answers, time.Time{}); len(answers) == 0 {
			t.Fatalf("wait %d has ended without its answer", n)
		}
		<-answers
	}
}

func TestAwaitEndsWithoutAnAnswer(t *testing.T) {
	silent := make(chan int, 1)
	t.Run("by itself", func(*testing.T) {
		b := NewBell[int]()
		defer b.Close()
		for range 3 {
			b.Await(&silent, time.Time{})
		}
	})
	t.Run("at its deadline", func(t *testing.T) {
		patientBell(t).Await(&silent, time.Unix(1, 0))
	})
	t.Run("beside another, and by Close", func(t *testing.T) {
		b := patientBell(t)
		first := awaiting(b, &silent)
		b.Await(&silent, time.Time{})
		b.Close()
		<-first
		b.Await(&silent, time.Time{})
		b.Ring()
	})
	t.Run("without a bell", func(*testing.T) {
		var b *Bell[int]
		b.Await(&silent, time.Time{})
		b.Ring()
		b.Close()
	})
}
