package lines

import (
	"bytes"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
)

// narrowOutlet takes a random part of what it is offered without waiting.
type narrowOutlet struct {
	io.Reader
	random           *rand.Rand
	got              bytes.Buffer
	attempts, writes int
}

func (o *narrowOutlet) Try(b []byte) (int, error) {
	o.attempts++
	return o.got.Write(b[:min(len(b), o.random.IntN(2*len(b)))])
}

func (o *narrowOutlet) Write(b []byte) (int, error) {
	o.writes++
	return o.got.Write(b)
}

func (*narrowOutlet) Close() error { return nil }

func TestSenderAndWriterKeepTheOrderOfMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const steps = 2000
		out := &narrowOutlet{Reader: strings.NewReader(strings.Repeat(`{"op":"pong"}`+"\n", steps)), random: rand.New(rand.NewPCG(1, 1))}
		conn, random := NewConn(out), rand.New(rand.NewPCG(2, 2))
		var want []byte
		for i := range int64(steps) {
			switch random.IntN(3) {
			case 0:
				m := &Message{Op: "done", N: i}
				want = m.Append(want)
				conn.Send(m)
			case 1:
				if _, err := conn.Receive(); err != nil {
					t.Fatal(err)
				}
			default:
				synctest.Wait()
			}
		}
		conn.Close()
		if !bytes.Equal(out.got.Bytes(), want) || out.attempts == 0 || out.writes == 0 {
			t.Errorf("after %d tries and %d writes the application has:\n%s", out.attempts, out.writes, &out.got)
		}
	})
}
