package measure

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The durabilities.
const (
	Process = "process"
	Disk    = "disk"
)

const (
	logSize    = 64 << 20
	lengthSize = 8
	readSize   = 1 << 20
)

// Log is a bare log: a mapped file with allocated pages, which is written again from
// its beginning when it is full. A record consists of its length, in eight bytes, and
// its content. It has no checksums and no recovery: it shows the limit for a journal.
// It is safe for concurrent use.
type Log struct {
	file mapped

	mu       sync.Mutex
	at       int
	written  int64 // records
	flushed  int64
	flushing chan struct{} // closed when the current flush has ended; nil if there is none
	err      error
}

// OpenLog creates a log in dir, for a caller that appends and never calls Wait.
func OpenLog(dir string) (*Log, error) { return OpenLogFor(dir, false) }

// OpenLogFor creates a log in dir. Set flushed if the caller will call Wait, which flushes the log.
func OpenLogFor(dir string, flushed bool) (*Log, error) {
	l := &Log{}
	if err := l.file.open(filepath.Join(dir, "probe.log"), logSize, flushed); err != nil {
		return nil, fmt.Errorf("open probe log: %w", err)
	}
	return l, nil
}

// Close deletes the log.
func (l *Log) Close() error {
	return errors.Join(l.file.close(), os.Remove(l.file.name()))
}

// Append writes a record and returns its number.
func (l *Log) Append(b []byte) int64 {
	l.mu.Lock()
	if l.at+lengthSize+len(b) > logSize {
		l.at = 0
	}
	copy(l.file.data[l.at+lengthSize:], b)
	binary.LittleEndian.PutUint64(l.file.data[l.at:], uint64(len(b)))
	l.at += lengthSize + len(b)
	l.written++
	n := l.written
	l.mu.Unlock()
	return n
}

// Read reads the records since the last restart at the beginning of the file, with
// ordinary reads of a MiB. A record is valid until visit returns.
func (l *Log) Read(visit func(record []byte)) error {
	l.mu.Lock()
	end := l.at
	l.mu.Unlock()
	buf := make([]byte, readSize)
	for from := 0; from < end; {
		n := min(len(buf), end-from)
		if err := l.file.read(buf[:n], int64(from)); err != nil {
			return fmt.Errorf("read probe log: %w", err)
		}
		at := 0
		for n-at >= lengthSize {
			next := at + lengthSize + int(binary.LittleEndian.Uint64(buf[at:]))
			if next > n {
				break
			}
			visit(buf[at+lengthSize : next])
			at = next
		}
		if at == 0 {
			return fmt.Errorf("read probe log: a record at %d does not fit into %d bytes", from, n)
		}
		from += at
	}
	return nil
}

// Wait returns when record n is on disk. The first waiting goroutine flushes for all,
// after others had the chance to append.
func (l *Log) Wait(n int64) error {
	l.mu.Lock()
	for l.flushed < n && l.err == nil {
		if l.flushing != nil {
			ended := l.flushing
			l.mu.Unlock()
			<-ended
			l.mu.Lock()
			continue
		}
		ended := make(chan struct{})
		l.flushing = ended
		l.mu.Unlock()
		runtime.Gosched()
		l.mu.Lock()
		upTo := l.written
		l.mu.Unlock()
		err := l.file.flush()
		l.mu.Lock()
		l.flushed, l.flushing = upTo, nil
		if err != nil {
			l.err = fmt.Errorf("flush probe log: %w", err)
		}
		close(ended)
	}
	err := l.err
	l.mu.Unlock()
	return err
}

// Flushes measures bare appends of a number of bytes, each with its flush, for about
// the given time.
func Flushes(ctx context.Context, dir string, bytes int, about time.Duration) (*hdrhistogram.Histogram, error) {
	l, err := OpenLogFor(dir, true)
	if err != nil {
		return nil, err
	}
	defer l.Close()
	h := NewHistogram()
	record := make([]byte, bytes)
	for end := time.Now().Add(about); time.Now().Before(end) || h.TotalCount() < 10; {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		begun := time.Now()
		l.Append(record)
		if err := l.file.flush(); err != nil {
			return nil, fmt.Errorf("flush probe log: %w", err)
		}
		_ = h.RecordValue(int64(time.Since(begun)))
	}
	return h, nil
}

// Probe does the bare job of a call: it appends a record (the request), and hands over
// to another goroutine, which appends a record (the outcome) and hands back. With disk
// durability it waits for both records, in group flushes. With nested calls of a depth,
// each is handed over and appended, but only the outermost waits for the disk, as in
// Pawl's semantics.
func Probe(ctx context.Context, dir, durability string, depth, request, outcome int, load Load) (*Result, error) {
	l, err := OpenLogFor(dir, durability == Disk)
	if err != nil {
		return nil, err
	}
	defer l.Close()
	depth = max(depth, 1)
	in, out := make([]byte, request), make([]byte, outcome)
	var servers sync.WaitGroup
	defer servers.Wait()
	chains := make([][]handover, max(load.Clients, 1))
	for c := range chains {
		chains[c] = make([]handover, depth)
		for d := range depth {
			chains[c][d] = handover{make(chan struct{}), make(chan int64)}
		}
		defer close(chains[c][0].call)
		for d := range depth {
			servers.Go(func() { serve(l, chains[c][d:], in, out) })
		}
	}
	return load.Run(ctx, func(c, _ int) error {
		n := l.Append(in)
		if durability == Disk {
			if err := l.Wait(n); err != nil {
				return err
			}
		}
		chains[c][0].call <- struct{}{}
		n = <-chains[c][0].answer
		if durability == Disk {
			return l.Wait(n)
		}
		return nil
	})
}

// handover is a connection to a goroutine and back.
type handover struct {
	call   chan struct{}
	answer chan int64
}

// serve runs the first goroutine of a chain.
func serve(l *Log, chain []handover, in, out []byte) {
	for range chain[0].call {
		if len(chain) > 1 {
			l.Append(in)
			chain[1].call <- struct{}{}
			<-chain[1].answer
		}
		chain[0].answer <- l.Append(out)
	}
	if len(chain) > 1 {
		close(chain[1].call)
	}
}
