package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/pawl-go/pawl/internal/replica/core"
)

func frames(t testing.TB, fs ...Frame) []byte {
	t.Helper()
	var b []byte
	for _, f := range fs {
		var err error
		if b, err = Append(b, f); err != nil {
			t.Fatal(err)
		}
	}
	return b
}

// A stream that is cut at any byte gives the whole frames before, and then says
// that it was cut, or that it has ended where it did so between two frames.
func TestStreamCutAtEveryByte(t *testing.T) {
	all := []Frame{
		{Type: Election, Body: []byte("hello")},
		{Type: Heartbeat, Body: []byte{}},
		{Type: Message, Queue: 7, Body: []byte(strings.Repeat("x", 40))},
	}
	stream := frames(t, all...)
	ends := map[int]int{0: 0}
	for k := range all {
		ends[len(frames(t, all[:k+1]...))] = k + 1
	}
	for cut := range len(stream) + 1 {
		r := NewReader(iotest.OneByteReader(bytes.NewReader(stream[:cut])))
		n := 0
		for {
			f, err := r.Next()
			if err == nil {
				if !reflect.DeepEqual(f, all[n]) {
					t.Fatalf("cut at %d: frame %d is %+v", cut, n, f)
				}
				n++
				continue
			}
			want := io.ErrUnexpectedEOF
			if whole, ok := ends[cut]; ok && whole == n {
				want = io.EOF
			}
			if !errors.Is(err, want) {
				t.Fatalf("cut at %d: %v, want %v", cut, err, want)
			}
			break
		}
	}
}

// A bit that is flipped anywhere is found.
func TestEveryBitIsChecked(t *testing.T) {
	stream := frames(t, Frame{Type: Message, Queue: 3, Body: []byte("some payload")})
	for bit := range 8 * len(stream) {
		b := bytes.Clone(stream)
		b[bit/8] ^= 1 << (bit % 8)
		if f, err := NewReader(bytes.NewReader(b)).Next(); err == nil {
			t.Errorf("bit %d flipped: read %+v", bit, f)
		}
	}
}

// An update is the same, but for its blocks, which prove themselves: they come as they
// are. Whatever is claimed, Body and Blocks are bytes of the frame.
func TestUpdateIsCheckedUpToItsBlocks(t *testing.T) {
	const body, blocks = "which entries", "the entries as they lie in a file"
	b := append(append(BeginUpdate([]byte("before")), body...), blocks...)
	b, err := EndUpdate(b, len("before"), len(blocks), 3)
	if err != nil {
		t.Fatal(err)
	}
	stream := b[len("before"):]
	for bit := range 8 * len(stream) {
		b := bytes.Clone(stream)
		b[bit/8] ^= 1 << (bit % 8)
		f, err := NewReader(bytes.NewReader(b)).Next()
		inBlocks := bit/8 >= len(stream)-len(blocks)
		if inBlocks != (err == nil) {
			t.Errorf("bit %d flipped: %v", bit, err)
		}
		if err == nil && (string(f.Body) != body || !bytes.Equal(f.Blocks, b[len(b)-len(blocks):]) || f.Queue != 3) {
			t.Errorf("bit %d flipped: read %+v", bit, f)
		}
	}
	if _, err := EndUpdate(make([]byte, UpdateHeader+MaxBody), 0, 0, 0); !errors.Is(err, ErrFrame) {
		t.Errorf("writing too much: %v", err)
	}
}

// An owned body stays as it is while the reader continues.
func TestOwnedBody(t *testing.T) {
	r := NewReader(bytes.NewReader(frames(t, Frame{Type: Message, Body: []byte("first")}, Frame{Type: Message, Body: []byte("other")})))
	f, err := r.Next()
	if err != nil {
		t.Fatal(err)
	}
	spare := make([]byte, 0, 100)
	if own := r.Own(spare); string(own) != "first" {
		t.Errorf("owned %q", own)
	}
	next, err := r.Next()
	if err != nil || string(next.Body) != "other" || string(f.Body) != "first" {
		t.Errorf("%q, then %q %v", f.Body, next.Body, err)
	}
	if &next.Body[0] != &spare[:1][0] {
		t.Error("the spare memory is not used")
	}
}

// endless is a peer that claims a long body and sends little of it.
type endless struct{ header []byte }

func (e *endless) Read(p []byte) (int, error) {
	if len(e.header) > 0 {
		n := copy(p, e.header)
		e.header = e.header[n:]
		return n, nil
	}
	return 0, io.EOF
}

func TestWildLengths(t *testing.T) {
	claim := func(n uint32) *endless {
		h := make([]byte, headerBytes)
		binary.LittleEndian.PutUint32(h, n)
		h[4] = byte(Message)
		return &endless{h}
	}
	if _, err := NewReader(claim(MaxBody + 1)).Next(); !errors.Is(err, ErrFrame) {
		t.Errorf("beyond the limit: %v", err)
	}
	r := NewReader(claim(MaxBody))
	if _, err := r.Next(); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("within the limit, and cut: %v", err)
	}
	if cap(r.body) > readStep {
		t.Errorf("%d bytes were allocated for a body that never came", cap(r.body))
	}
	if _, err := End(make([]byte, headerBytes+MaxBody+1), 0, Message, 0); !errors.Is(err, ErrFrame) {
		t.Errorf("writing too much: %v", err)
	}
}

func TestLargeBody(t *testing.T) {
	body := bytes.Repeat([]byte("0123456789abcdef"), 1<<18) // 4 MiB
	r := NewReader(iotest.HalfReader(bytes.NewReader(frames(t, Frame{Type: Message, Body: body}, Frame{Type: Message, Body: []byte("x")}))))
	for _, want := range [][]byte{body, []byte("x")} {
		f, err := r.Next()
		if err != nil || !bytes.Equal(f.Body, want) {
			t.Fatalf("%d bytes, %v", len(f.Body), err)
		}
	}
}

func greeting(from, to core.HostID) Greeting {
	return Greeting{From: from, To: to, Cluster: "prod", Queues: []string{"orders", "fills"}}
}

func encode(t testing.TB, g Greeting) []byte {
	t.Helper()
	b, err := g.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestGreeting(t *testing.T) {
	a, b := greeting(2, 1), greeting(1, 2)
	got, err := DecodeGreeting(encode(t, a))
	if err != nil || !reflect.DeepEqual(got, a) {
		t.Fatalf("%+v, %v", got, err)
	}
	if err := a.Meets(b); err != nil {
		t.Error(err)
	}
	for name, peer := range map[string]Greeting{
		"another host":    greeting(3, 2),
		"means another":   greeting(1, 3),
		"its own echo":    a,
		"another cluster": {From: 1, To: 2, Cluster: "test"},
	} {
		if err := a.Meets(peer); !errors.Is(err, ErrIdentity) {
			t.Errorf("%s: %v", name, err)
		}
	}
	body := encode(t, a)
	for cut := range body {
		if _, err := DecodeGreeting(body[:cut]); !errors.Is(err, ErrGreeting) {
			t.Errorf("cut at %d: %v", cut, err)
		}
	}
	if _, err := DecodeGreeting(Refusal(ErrIdentity)); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), ErrIdentity.Error()) {
		t.Errorf("a refusal: %v", err)
	}
	for name, g := range map[string]Greeting{
		"long name": {From: 1, To: 2, Cluster: strings.Repeat("x", MaxName+1)},
		"no name":   {From: 1, To: 2, Queues: []string{""}},
		"too many":  {From: 1, To: 2, Queues: make([]string, MaxQueues+1)},
	} {
		if _, err := g.Encode(); err == nil {
			t.Errorf("%s was written", name)
		}
	}
}

// The largest Greeting fits into what is read of one, for names as they are used.
func TestManyQueues(t *testing.T) {
	g := greeting(2, 1)
	g.Queues = nil
	for k := range MaxQueues {
		g.Queues = append(g.Queues, fmt.Sprintf("a-queue-with-quite-a-long-name-%d", k))
	}
	b := encode(t, g)
	if got, err := DecodeGreeting(b); err != nil || len(got.Queues) != MaxQueues || len(b) > MaxGreeting {
		t.Fatalf("%d queues in %d bytes, %v", len(got.Queues), len(b), err)
	}
}

func FuzzGreeting(f *testing.F) {
	f.Add(encode(f, greeting(2, 1)))
	f.Add(Refusal(ErrIdentity))
	f.Fuzz(func(t *testing.T, b []byte) {
		g, err := DecodeGreeting(b)
		if err != nil {
			return
		}
		if again, err := g.Encode(); err != nil || !bytes.Equal(again, b) {
			t.Errorf("a greeting is written otherwise than it was read: %v", err)
		}
	})
}

func FuzzReader(f *testing.F) {
	f.Add(frames(f, Frame{Type: Status, Body: []byte("how")}, Frame{Type: Heartbeat}))
	f.Add(frames(f, Frame{Type: Message, Queue: 3, Body: (&core.Message{Type: core.MsgState, Config: 7}).AppendTo(nil)}))
	f.Fuzz(func(t *testing.T, stream []byte) {
		r := NewReader(bytes.NewReader(stream))
		var again []byte
		for {
			fr, err := r.Next()
			if err != nil {
				break
			}
			if again, err = Append(again, fr); err != nil {
				t.Fatal(err)
			}
		}
		if !bytes.HasPrefix(stream, again) {
			t.Error("frames are written otherwise than they were read")
		}
	})
}
