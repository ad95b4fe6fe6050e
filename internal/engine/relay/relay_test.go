package relay

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/nettest"

	"github.com/pawl-go/pawl/internal/engine/bus"
	"github.com/pawl-go/pawl/internal/test/kit/membus"
)

// pair is a leader's node with a door, and the node of a worker.
type pair struct {
	server         *membus.Server
	leader, worker *membus.Host
	door           *Door
	dialer         *Node
}

func newPair(t *testing.T, latency time.Duration) *pair {
	p := &pair{server: membus.New(func() time.Duration { return latency })}
	p.leader, p.worker = p.server.Host(), p.server.Host()
	b := p.leader.Bus("shop")
	node := New(b, false, func(error) {})
	p.dialer = New(p.worker.Bus("shop"), false, func(error) {})
	b.OnBell(node.Receive)
	t.Cleanup(b.Attend())
	t.Cleanup(node.Close)
	t.Cleanup(p.dialer.Close)
	var err error
	if p.door, err = node.Listen("shop"); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p *pair) connect(t *testing.T) (*Stream, net.Conn) {
	t.Helper()
	near, err := p.dialer.Dial(t.Context(), "shop", p.door.Address())
	if err != nil {
		t.Fatal(err)
	}
	for {
		far, _ := p.door.Accept()
		if far.(*Stream).id == near.id {
			return near, far
		}
		far.Close() // the second copy of an earlier open has come after the end of its stream
	}
}

func inBubble(t *testing.T, test func(*testing.T, *pair)) {
	synctest.Test(t, func(t *testing.T) { test(t, newPair(t, time.Millisecond)) })
}

func says(t *testing.T, from, to net.Conn, text string) {
	t.Helper()
	got := make([]byte, len(text))
	from.Write([]byte(text))
	to.SetReadDeadline(time.Now().Add(3 * time.Second))
	if _, err := io.ReadFull(to, got); err != nil || string(got) != text {
		t.Fatalf("read %q, want %q: %v", got, text, err)
	}
}

func TestStreamIsAConnection(t *testing.T) {
	p := newPair(t, 0)
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		near, far := p.connect(t)
		return near, far, func() { near.Close(); far.Close() }, nil
	})
}

func TestBytesSurviveLostConnections(t *testing.T) {
	for seed := range uint64(10) {
		inBubble(t, func(t *testing.T, p *pair) {
			near, far := p.connect(t)
			r, sent := rand.New(rand.NewPCG(seed, 0)), make([]byte, 3<<20)
			rand.NewChaCha8([32]byte{byte(seed)}).Read(sent)
			var all sync.WaitGroup
			all.Go(func() { near.Write(sent) })
			all.Go(func() { io.Copy(far, far) })
			all.Go(func() {
				for range 12 {
					time.Sleep(time.Duration(r.IntN(int(30 * time.Millisecond))))
					[]*membus.Host{p.leader, p.worker}[r.IntN(2)].Reset()
				}
			})
			got := make([]byte, len(sent))
			near.SetReadDeadline(time.Now().Add(3 * time.Second))
			if _, err := io.ReadFull(near, got); err != nil || !bytes.Equal(got, sent) {
				t.Errorf("seed %d: the echo differs: %v", seed, err)
			}
			near.Close()
			all.Wait()
		})
	}
}

func TestADialSurvivesALostConnectionAtEachMoment(t *testing.T) {
	for moment := time.Duration(0); moment < 20*time.Millisecond; moment += 500 * time.Microsecond {
		for side := range 2 {
			inBubble(t, func(t *testing.T, p *pair) {
				defer time.AfterFunc(moment, []*membus.Host{p.leader, p.worker}[side].Reset).Stop()
				began := time.Now()
				near, err := p.dialer.Dial(t.Context(), "shop", p.door.Address())
				if errors.Is(err, ErrNoAnswer) {
					t.Fatalf("side %d at %v: %v", side, moment, err)
				} else if err != nil { // the connection has never worked
					near, _ = p.dialer.Dial(t.Context(), "shop", p.door.Address())
				}
				far, _ := p.door.Accept()
				if time.Since(began) > 500*time.Millisecond {
					t.Errorf("side %d at %v: the dial has taken %v", side, moment, time.Since(began))
				}
				near.Close()
				far.Close()
			})
		}
	}
}

func TestAnOutageIsNoSilence(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		near, far := p.connect(t)
		p.leader.Cut(true)
		p.worker.Cut(true)
		time.AfterFunc(time.Minute, func() { p.leader.Cut(false) })
		time.AfterFunc(time.Minute+8*time.Second, func() { p.worker.Cut(false) })
		says(t, near, far, "still here")
	})
}

func TestASilentPeerIsNoticedInTime(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		_, far := p.connect(t)
		p.worker.Cut(true)
		began := time.Now()
		far.SetReadDeadline(began.Add(3 * time.Second))
		if _, err := far.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != 3*time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}

func TestANearDeadlineHoldsInAnOutage(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		near, _ := p.connect(t)
		p.worker.Cut(true)
		time.Sleep(time.Minute)
		near.Write(make([]byte, 2*window))
		near.SetDeadline(time.Now().Add(time.Second))
		if _, err := near.Write([]byte("farewell")); err != nil {
			t.Errorf("a short write: %v", err)
		}
		if _, err := near.Write(make([]byte, 1000)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("a write beyond the window: %v", err)
		}
	})
}

func TestALargeValueIsNoSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, 100*time.Millisecond)
		near, far := p.connect(t)
		other, otherFar := p.connect(t)
		const size = 16 << 20
		go near.Write(make([]byte, size))
		began := time.Now()
		far.SetReadDeadline(began.Add(3 * time.Second))
		go func() {
			time.Sleep(time.Second)
			other.Write([]byte("heartbeat"))
		}()
		go func() {
			if otherFar.Read(make([]byte, 9)); time.Since(began) > 1500*time.Millisecond {
				t.Errorf("another stream has waited until %v", time.Since(began))
			}
		}()
		if _, err := io.CopyN(io.Discard, far, size); err != nil || time.Since(began) < 6*time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}

func TestAReaderThatPausesGetsOneWindow(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		near, _ := p.connect(t)
		near.Write(make([]byte, 20*window))
		time.Sleep(5 * time.Second)
		if sent := p.server.Sent(); sent > window/dataBytes+40 {
			t.Errorf("%d messages were sent", sent)
		}
	})
}

func TestNoConnectionWithoutStreams(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		if time.Sleep(time.Minute); p.server.Connections() != 0 || p.server.Sent() != 0 {
			t.Error("a door alone uses the bus")
		}
		near, far := p.connect(t)
		near.Close()
		far.Close()
		if time.Sleep(2 * idleTime); p.server.Connections() != 0 {
			t.Errorf("%d connections stay", p.server.Connections())
		}
	})
}

func TestAQuietStreamLastsAsLongAsItsPeer(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		near, far := p.connect(t)
		time.Sleep(5 * time.Minute)
		says(t, near, far, "still here")
		near.Abandon()
		if time.Sleep(2 * time.Minute); p.server.Connections() != 0 {
			t.Errorf("%d connections stay", p.server.Connections())
		}
	})
}

func TestCloseOfANodeDeliversTheRest(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		near, far := p.connect(t)
		near.Write([]byte("last words"))
		p.dialer.Close()
		if got, err := io.ReadAll(far); err != nil || string(got) != "last words" {
			t.Errorf("%q, %v", got, err)
		}
	})
}

func TestAReaderOfTheLogIsRefused(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		p.worker.ReadOnly = true
		if _, err := p.dialer.Dial(t.Context(), "shop", p.door.Address()); !errors.Is(err, ErrRefused) || len(p.door.accepted) > 0 {
			t.Errorf("%v, and the door has %d streams", err, len(p.door.accepted))
		}
	})
}

func TestAClosedDoorDoesNotAnswer(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		p.door.Close()
		if _, err := p.dialer.Dial(t.Context(), "shop", p.door.Address()); !errors.Is(err, ErrNoAnswer) {
			t.Error(err)
		}
	})
}

// A stranger reads the packets of both ends. It sends them again, changed and unchanged, and to both ends.
func TestForgedPacketsAreIgnored(t *testing.T) {
	inBubble(t, func(t *testing.T, p *pair) {
		near, far := p.connect(t)
		stranger, seen := p.server.Host(), make(chan []byte, 100)
		stranger.ReadOnly = true
		channels := []string{near.RemoteAddr().String(), far.RemoteAddr().String()}
		var c bus.Conn
		for _, channel := range channels {
			c, _ = stranger.Bus("shop").Connect(t.Context(), channel, false, func(data []byte, _ bus.Sender) { seen <- data })
			defer c.Close()
		}
		says(t, near, far, "one")
		says(t, far, near, "two")
		synctest.Wait()
		var forged []bus.Message
		for len(seen) > 0 {
			data := <-seen
			x, _ := decodePacket(data)
			x.number, x.offset, x.data, x.last = x.number+5, 3, []byte("bad"), true
			changed := append(x.encode(), data[max(0, len(data)-macBytes):]...)
			for _, channel := range channels {
				forged = append(forged, bus.Message{To: channel, Data: data}, bus.Message{To: channel, Data: changed})
			}
		}
		if err := c.Send(context.Background(), forged); err != nil || len(forged) < 8 {
			t.Fatal(len(forged), err)
		}
		says(t, near, far, "three")
		says(t, far, near, "four")
	})
}

func FuzzPacket(f *testing.F) {
	f.Add(append((&packet{segment: segment{offset: 1, ack: 2, last: true, data: []byte("data")}}).encode(), make([]byte, macBytes)...))
	f.Add(append(open{public: make([]byte, keyBytes)}.encode(), make([]byte, macBytes)...))
	f.Fuzz(func(t *testing.T, data []byte) {
		if o, ok := decodeOpen(data); ok && !bytes.HasPrefix(data, o.encode()) {
			t.Error("an open changes")
		}
		if p, ok := decodePacket(data); ok {
			e := end{window: window}
			e.unacked.WriteString("sent")
			e.next(2)
			e.take(p.segment)
			if e.next(2); e.unread.Len() > len(data) {
				t.Error("more bytes have arrived than were sent")
			}
		}
	})
}
