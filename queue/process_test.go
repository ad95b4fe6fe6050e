package queue

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc64"
	"io"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{
		"append": appendUntilKilled, "hold": holdLock, "read": readAll,
		"tail": tailing(tailCount), "cold": tailing(tailCold), "latency": tailing(latencyTail),
	})
	goleak.VerifyTestMain(m)
}

// numbered is a payload that says its number and proves itself.
func numbered(k uint64, extra int) []byte {
	b := binary.LittleEndian.AppendUint64(nil, k)
	b = append(b, bytes.Repeat([]byte{byte(k)}, extra)...)
	return binary.LittleEndian.AppendUint64(b, crc64.Checksum(b, crc64.MakeTable(crc64.ISO)))
}

func number(b []byte) (uint64, error) {
	if len(b) < 16 {
		return 0, fmt.Errorf("entry of %d bytes", len(b))
	}
	n := len(b) - 8
	if crc64.Checksum(b[:n], crc64.MakeTable(crc64.ISO)) != binary.LittleEndian.Uint64(b[n:]) {
		return 0, errors.New("entry does not prove itself")
	}
	return binary.LittleEndian.Uint64(b), nil
}

// appendUntilKilled appends numbers, continuing behind the last one, and prints
// each once it is acknowledged.
func appendUntilKilled(args []string) error {
	d, err := strconv.Atoi(args[1])
	if err != nil {
		return err
	}
	q, err := Open(args[0], Config{CycleBytes: 64 << 10, Durability: Durability(d), Logger: quiet(), FlushEvery: 5 * time.Millisecond})
	if err != nil {
		return err
	}
	next := uint64(1)
	if last := q.Last(); last > 0 {
		p, err := q.Read(last)
		if err != nil {
			return err
		}
		if next, err = number(p); err != nil {
			return err
		}
		next++
	}
	out := bufio.NewWriterSize(os.Stdout, 64)
	r := rand.New(rand.NewPCG(uint64(os.Getpid()), next))
	for {
		i, n := Index(0), uint64(1)
		switch r.IntN(4) {
		case 0:
			n = 3
			if i, err = q.AppendBatch(numbered(next, r.IntN(300)), numbered(next+1, 0), numbered(next+2, r.IntN(5000))); err == nil {
				i += 2
			}
		case 1:
			var s *Slot
			p := numbered(next, r.IntN(200))
			if s, err = q.Reserve(len(p)); err == nil {
				copy(s.Bytes(), p)
				i, err = s.Commit()
			}
		default:
			i, err = q.Append(numbered(next, r.IntN(400)))
		}
		if err == nil && d == int(Disk) {
			err = q.WaitDurable(context.Background(), i)
		}
		if err != nil {
			return err
		}
		next += n
		if _, err := fmt.Fprintln(out, next-1); err != nil {
			return err
		}
		if err := out.Flush(); err != nil {
			return err
		}
	}
}

// TestKill9 kills a process that appends, over and over, and compares what it
// had acknowledged with what is there. Set PAWL_QUEUE_ROUNDS for thousands.
func TestKill9(t *testing.T) {
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 9))
	dir := t.TempDir()
	checked, last := NewIndex(1, 0), uint64(0)
	for k := range rounds(t, 50) {
		p := rig.Again(t, "append", dir, strconv.Itoa(r.IntN(3)))
		acked := last
		kill := 1 + r.IntN(200)
		for line := range p.Lines {
			var err error
			if acked, err = strconv.ParseUint(line, 10, 64); err != nil {
				t.Fatal(err)
			}
			if kill--; kill == 0 {
				if err := p.Signal(os.Kill); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := p.Wait(); kill > 0 || fmt.Sprint(err) != platform.Killed() {
			t.Fatalf("round %d: the child ended by itself: %v", k, err)
		}
		q := mustOpen(t, dir, Config{CycleBytes: 64 << 10, Logger: quiet(), Durability: Process})
		is, ps := all(t, q, checked)
		for j, p := range ps {
			n, err := number([]byte(p))
			if err != nil || n != last+1 {
				t.Fatalf("round %d: entry %s is number %d after %d: %v", k, is[j], n, last, err)
			}
			last = n
		}
		if last < acked {
			t.Fatalf("round %d: %d was acknowledged, the last one is %d", k, acked, last)
		}
		if len(is) > 0 {
			checked = is[len(is)-1] + 1
		}
		if k%10 == 9 {
			if err := q.ReleaseBefore(checked - 1); err != nil { // the next round continues from the last entry
				t.Fatal(err)
			}
		}
		mustClose(t, q)
	}
	if rep, err := Verify(dir, CheckOptions{}); err != nil || len(rep.Problems) > 0 {
		t.Fatalf("verify: %+v %v", rep.Problems, err)
	}
}

// tailing is a role that reads a directory of the first argument; the second is a number of
// entries.
func tailing(read func(t *Tailer, n int) error) func(args []string) error {
	return func(args []string) error {
		n, err := strconv.Atoi(args[1])
		if err != nil {
			return err
		}
		q, err := OpenReadOnly(args[0], Config{Logger: quiet()})
		if err != nil {
			return err
		}
		t := q.NewTailer(0)
		err = read(t, n)
		t.Close()
		return errors.Join(err, q.Close())
	}
}

// tailCount reads so many entries and prints a sum over them.
func tailCount(t *Tailer, n int) error {
	fmt.Fprintln(os.Stdout, "ready")
	sum := crc64.New(crc64.MakeTable(crc64.ISO))
	for range n {
		i, p, err := t.Next(context.Background())
		if err != nil {
			return err
		}
		sumEntry(sum, i, p)
	}
	fmt.Fprintln(os.Stdout, sum.Sum64())
	return nil
}

func sumEntry(w io.Writer, i Index, p []byte) {
	_, _ = w.Write(binary.LittleEndian.AppendUint64(nil, uint64(i)))
	_, _ = w.Write(p)
}

// TestTwoProcessesTailWhileOneAppendsAndRolls.
func TestTwoProcessesTailWhileOneAppendsAndRolls(t *testing.T) {
	dir := t.TempDir()
	q := mustOpen(t, dir, Config{CycleBytes: 64 << 10, Logger: quiet(), Durability: Process})
	const n = 6000
	var readers []*rig.Child
	for range 2 {
		reader := rig.Again(t, "tail", dir, strconv.Itoa(n))
		reader.Says("ready")
		readers = append(readers, reader)
	}
	sum := crc64.New(crc64.MakeTable(crc64.ISO))
	for k := range n {
		p := numbered(uint64(k), k%700)
		i, err := q.Append(p)
		if err != nil {
			t.Fatal(err)
		}
		sumEntry(sum, i, p)
	}
	if q.Last().Cycle() < 10 {
		t.Fatalf("only %d cycles", q.Last().Cycle())
	}
	for _, reader := range readers {
		reader.Says(strconv.FormatUint(sum.Sum64(), 10))
	}
}

// holdLock opens the queue for appending and keeps it until its input ends.
func holdLock(args []string) error {
	q, err := Open(args[0], Config{CycleBytes: 8 << 10, Logger: quiet(), Durability: Process})
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, "ready")
	_, err = io.Copy(io.Discard, os.Stdin)
	return errors.Join(err, q.Close())
}

// TestTheLockNamesItsHolder, another process, and ends with it.
func TestTheLockNamesItsHolder(t *testing.T) {
	testLockNamesItsHolder(t, func(string) error { return nil })
}

func testLockNamesItsHolder(t *testing.T, damage func(dir string) error) {
	dir := t.TempDir()
	holder := rig.Again(t, "hold", dir)
	holder.Says("ready")
	if err := damage(dir); err != nil {
		t.Fatal(err)
	}
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	_, err = Open(dir, small())
	locked, ok := errors.AsType[*LockedError](err)
	if !ok || locked.Holder.PID != holder.PID() || locked.Holder.Host != host || locked.Holder.Since.IsZero() ||
		!strings.Contains(locked.Holder.Command, os.Args[0]) {
		t.Fatalf("got %+v", err)
	}
	if !strings.Contains(err.Error(), strconv.Itoa(holder.PID())) {
		t.Fatalf("the message does not name the process: %v", err)
	}
	r, err := Verify(dir, CheckOptions{})
	if err != nil || !r.Appending || r.Holder.PID != holder.PID() {
		t.Fatalf("verify: %+v %v", r, err)
	}
	holder.Kill()
	q := mustOpen(t, dir, small())
	if _, err := Open(dir, small()); !errors.As(err, &locked) || locked.Holder.PID != os.Getpid() {
		t.Fatalf("second opening in one process: %v", err)
	}
	mustClose(t, q)
}
