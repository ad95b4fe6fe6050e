package handshake_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/handshake"
)

var (
	protocol = handshake.Protocol{Name: "test", Version: 3, Oldest: 2}
	secret   = []byte("correct horse battery staple")
)

// side is what one side of a handshake is configured with.
type side struct {
	protocol handshake.Protocol
	secret   string
	says     string
}

// meet shakes hands over conn, and returns what the other side says.
func (s side) meet(conn net.Conn, dialed bool) (string, error) {
	defer func() { _ = conn.Close() }()
	h, err := handshake.Greet(conn, s.protocol, []byte(s.secret), dialed)
	if err != nil {
		return "", err
	}
	if dialed {
		if err := h.Say([]byte(s.says)); err != nil {
			return "", err
		}
	}
	heard, err := h.Hear(100)
	if err == nil && !dialed {
		err = h.Say([]byte(s.says))
	}
	return string(heard), err
}

// recorder keeps what is written to a connection.
type recorder struct {
	net.Conn
	mu   sync.Mutex
	sent bytes.Buffer
}

func (r *recorder) Write(b []byte) (int, error) {
	r.mu.Lock()
	r.sent.Write(b)
	r.mu.Unlock()
	return r.Conn.Write(b)
}

// ends are the two ends of a connection. A test that hangs ends by itself.
func ends(t testing.TB) (dialler, acceptor *recorder) {
	a, b := net.Pipe()
	for _, c := range []net.Conn{a, b} {
		t.Cleanup(func() { _ = c.Close() })
		_ = c.SetDeadline(time.Now().Add(20 * time.Second)) //nolint:forbidigo // a bound, not a wait
	}
	return &recorder{Conn: a}, &recorder{Conn: b}
}

// both lets two sides meet.
func both(dialler, acceptor side, d, x net.Conn) (heardD, heardX string, errD, errX error) {
	var wg sync.WaitGroup
	wg.Go(func() { heardX, errX = acceptor.meet(x, false) })
	heardD, errD = dialler.meet(d, true)
	wg.Wait()
	return heardD, heardX, errD, errX
}

// TestMeeting: both sides hear each other, and the secret is not on the wire.
func TestMeeting(t *testing.T) {
	for _, secret := range []string{string(secret), ""} {
		d, x := ends(t)
		heardD, heardX, errD, errX := both(side{protocol, secret, "hello"}, side{protocol, secret, "welcome"}, d, x)
		if errD != nil || errX != nil || heardD != "welcome" || heardX != "hello" {
			t.Errorf("with the secret %q: %q, %v; %q, %v", secret, heardD, errD, heardX, errX)
		}
		for _, r := range []*recorder{d, x} {
			if secret != "" && bytes.Contains(r.sent.Bytes(), []byte(secret)) {
				t.Error("the secret crosses the network")
			}
		}
	}
}

// TestMisfits: each side learns what does not fit, and neither hears the other.
func TestMisfits(t *testing.T) {
	fits := side{protocol, string(secret), "hello"}
	for name, c := range map[string]struct {
		spoil func(*side)
		want  error // of both sides
	}{
		"another secret":   {func(s *side) { s.secret = "wrong" }, handshake.ErrSecret},
		"no secret":        {func(s *side) { s.secret = "" }, handshake.ErrSecret},
		"another protocol": {func(s *side) { s.protocol.Name = "other" }, handshake.ErrProtocol},
		"too old":          {func(s *side) { s.protocol = handshake.Protocol{Name: "test", Version: 1, Oldest: 1} }, handshake.ErrVersion},
		"too new":          {func(s *side) { s.protocol = handshake.Protocol{Name: "test", Version: 9, Oldest: 4} }, handshake.ErrVersion},
	} {
		misfit := fits
		c.spoil(&misfit)
		for _, pair := range [][2]side{{misfit, fits}, {fits, misfit}} {
			d, x := ends(t)
			heardD, heardX, errD, errX := both(pair[0], pair[1], d, x)
			if !errors.Is(errD, c.want) || !errors.Is(errX, c.want) || heardD+heardX != "" {
				t.Errorf("%s: %q, %v; %q, %v", name, heardD, errD, heardX, errX)
			}
		}
	}
}

func TestOnlyTheNewerSideNamesAnOlderRelease(t *testing.T) {
	older := side{handshake.Protocol{Name: protocol.Name, Version: 1, Oldest: 1}, string(secret), ""}
	d, x := ends(t)
	if _, _, ofNewer, ofOlder := both(side{protocol, string(secret), ""}, older, d, x); !errors.Is(ofNewer, handshake.ErrOlder) || errors.Is(ofOlder, handshake.ErrOlder) {
		t.Errorf("the newer side gets %v, and the older side %v", ofNewer, ofOlder)
	}
}

// TestLongText: a text over the limit is an error.
func TestLongText(t *testing.T) {
	d, x := ends(t)
	long := side{protocol, string(secret), strings.Repeat("x", 101)}
	if _, _, _, err := both(long, side{protocol, string(secret), ""}, d, x); !errors.Is(err, handshake.ErrProtocol) {
		t.Errorf("101 bytes: %v", err)
	}
}

// TestReplay: a recorded handshake of a dialler is refused.
func TestReplay(t *testing.T) {
	own := side{protocol, string(secret), "hello"}
	d, x := ends(t)
	if _, _, errD, errX := both(own, own, d, x); errD != nil || errX != nil {
		t.Fatal(errD, errX)
	}
	again, x := ends(t)
	go func() { _, _ = io.Copy(io.Discard, again.Conn) }()
	go func() { _, _ = again.Write(d.sent.Bytes()) }()
	if heard, err := own.meet(x, false); !errors.Is(err, handshake.ErrSecret) || heard != "" {
		t.Errorf("a replayed handshake: %q, %v", heard, err)
	}
}

// TestEcho: a peer that sends back what it gets proves nothing.
func TestEcho(t *testing.T) {
	own := side{protocol, string(secret), "hello"}
	d, x := ends(t)
	go func() { _, _ = io.Copy(x.Conn, x.Conn) }()
	if heard, err := own.meet(d, true); !errors.Is(err, handshake.ErrSecret) || heard != "" {
		t.Errorf("an echo: %q, %v", heard, err)
	}
}

// TestStrangerTakesNoMemory: the text of a peer without the secret is not kept, however long it claims to
// be.
func TestStrangerTakesNoMemory(t *testing.T) {
	const claimed = 256 << 20
	said := append(append([]byte(nil), greeting(t)...), make([]byte, 36)...)
	binary.LittleEndian.PutUint32(said[len(said)-4:], claimed)
	h, err := handshake.Greet(&stranger{r: bytes.NewReader(said)}, protocol, secret, false)
	if err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if _, err := h.Hear(claimed); !errors.Is(err, handshake.ErrSecret) {
		t.Error(err)
	}
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; took > claimed/2 {
		t.Errorf("it took %d bytes", took)
	}
}

// greeting returns a greeting of the protocol.
func greeting(t *testing.T) []byte {
	d, x := ends(t)
	go func() { _, _ = handshake.Greet(d, protocol, secret, true) }()
	b := make([]byte, 49)
	if _, err := io.ReadFull(x, b); err != nil {
		t.Fatal(err)
	}
	return b
}

// TestChangedBytes: a relay that changes one bit of a side's handshake, such as one of its version, is noticed by the other.
func TestChangedBytes(t *testing.T) {
	own := side{protocol, string(secret), "hello"}
	const greeting, proof, length, text = 49, 32, 4, 5
	for at := range greeting + proof + length + text + proof {
		if at >= greeting+proof && at < greeting+proof+length {
			continue // the other side would wait for a longer text
		}
		for _, byD := range []bool{true, false} {
			d, nearD := ends(t)
			nearX, x := ends(t)
			change := map[bool]int{byD: at, !byD: -1}
			go relay(nearX, nearD, change[true])
			go relay(nearD, nearX, change[false])
			heardD, heardX, errD, errX := both(own, own, d, x)
			heard, err := heardX, errX
			if !byD {
				heard, err = heardD, errD
			}
			if err == nil || heard != "" {
				t.Errorf("byte %d, sent by the dialler: %v: %q, %v", at, byD, heard, err)
			}
		}
	}
}

// relay passes on what comes from a connection, with one bit of the byte at change flipped.
func relay(to, from net.Conn, change int) {
	defer func() { _ = to.Close() }()
	b := make([]byte, 1024)
	for {
		n, err := from.Read(b)
		if change >= 0 && change < n {
			b[change] ^= 1
		}
		change -= n
		if _, failed := to.Write(b[:n]); err != nil || failed != nil {
			return
		}
	}
}

// TestPlaintextRefusal: a dialler learns that it should have used TLS.
func TestPlaintextRefusal(t *testing.T) {
	d, x := ends(t)
	go func() {
		_, _ = io.CopyN(io.Discard, x, 1)
		go func() { _, _ = io.Copy(io.Discard, x) }()
		_ = handshake.RefusePlaintext(x)
	}()
	if _, err := (side{protocol, string(secret), ""}).meet(d, true); !errors.Is(err, handshake.ErrPlaintext) {
		t.Errorf("a port that wants TLS: %v", err)
	}
}

// TestSilentPeer: a peer that says nothing, or half of a greeting, is waited for until the context ends.
func TestSilentPeer(t *testing.T) {
	for _, said := range []string{"", "\x00paw"} {
		d, x := ends(t)
		ctx, cancel := context.WithCancel(t.Context())
		defer handshake.Expire(ctx, x)()
		go func() {
			_, _ = io.WriteString(d, said)
			cancel()
		}()
		var timeout net.Error
		if _, err := (side{protocol, string(secret), ""}).meet(x, false); !errors.As(err, &timeout) || !timeout.Timeout() {
			t.Errorf("after %q: %v", said, err)
		}
	}
}

// FuzzStranger: a peer without the secret is refused by either side, whatever it sends.
func FuzzStranger(f *testing.F) {
	own := side{protocol, string(secret), "hello"}
	d, x := ends(f)
	if _, _, errD, errX := both(own, own, d, x); errD != nil || errX != nil {
		f.Fatal(errD, errX)
	}
	for _, seed := range [][]byte{d.sent.Bytes(), x.sent.Bytes(), []byte("GET / HTTP/1.1\r\n\r\n")} {
		f.Add(seed, true)
		f.Add(seed, false)
	}
	f.Fuzz(func(t *testing.T, said []byte, dialed bool) {
		if heard, err := own.meet(&stranger{r: bytes.NewReader(said)}, dialed); err == nil || heard != "" {
			t.Errorf("it is heard: %q, %v", heard, err)
		}
	})
}

// stranger is a connection on which said comes in, whatever is written.
type stranger struct {
	net.Conn
	r *bytes.Reader
}

func (s *stranger) Read(b []byte) (int, error)  { return s.r.Read(b) }
func (s *stranger) Write(b []byte) (int, error) { return len(b), nil }
func (s *stranger) Close() error                { return nil }
