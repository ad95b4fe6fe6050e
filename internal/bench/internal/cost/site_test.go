package cost

import (
	"bytes"
	"context"
	"net"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// The virtual times of a commit, and of a message on the network. Code takes no time.
const (
	commitTime  = 500 * time.Microsecond
	messageTime = 50 * time.Microsecond
)

// The things that a site counts.
const (
	commits      = "commits"
	records      = "records"
	loggedBytes  = "bytes in the log"
	frames       = "frames"
	sentBytes    = "bytes in frames"
	writes       = "writes to connections"
	standbyReads = "reads of the log"
	storeReads   = "reads of the store"
	tapeBytes    = "bytes written to the log"
	shelfBytes   = "bytes written to the shelf"
)

// site is a leader.System and a leader.Network in memory, which count their use.
type site struct {
	log   *memtape.Disk
	store *memshelf.Disk
	*memnet.Host
	parameters url.Values                               // of the engine
	history    func(context.Context) (tape.Tape, error) // is leader.Config.History; nil: the history is on the shelf

	mu     sync.Mutex
	counts map[string]int
	inner  string // the address at which the leader serves workers without TLS
}

func newSite() *site {
	network := memnet.New(func() time.Duration { return messageTime })
	return &site{log: memtape.NewDisk(), store: memshelf.NewDisk(), Host: network.Host(), counts: map[string]int{}}
}

func (s *site) String() string { return "memory" }

func (s *site) add(what string, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts[what] += n
}

func (s *site) count(what string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.counts[what]
}

// shelved returns the size of all files on the shelf: those of the store and of the history.
func (s *site) shelved(t *testing.T) (size int) {
	files, err := s.store.Open().Files(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		size += int(f.Size)
	}
	return size
}

// during returns the counts that f causes.
func (s *site) during(t *testing.T, f func()) map[string]int {
	before, bytesBefore := s.logged(t)
	s.mu.Lock()
	clear(s.counts)
	s.mu.Unlock()
	f()
	s.mu.Lock()
	counts := s.counts
	s.counts = map[string]int{}
	s.mu.Unlock()
	delete(counts, tapeBytes) // loggedBytes lacks the headers, whose number the commits show
	after, bytesAfter := s.logged(t)
	counts[records], counts[loggedBytes] = after-before, bytesAfter-bytesBefore
	return counts
}

// logged returns the number and the size of the committed records.
func (s *site) logged(t *testing.T) (n, size int) {
	log, err := tape.Open(t.Context(), s.log.Open(), tape.Mark{}, tape.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	for _, c := range log.Cycles() {
		n, size = n+int(c.Entries), size+int(c.Bytes)
	}
	return n, size
}

func (s *site) Tape(context.Context) (tape.Tape, error) { return countedTape{s.log.Open(), s}, nil }

type countedTape struct {
	tape.Tape
	site *site
}

func (t countedTape) Append(frame []byte, done func(int64, error)) {
	t.site.add(commits, 1)
	t.site.add(tapeBytes, len(frame))
	time.AfterFunc(commitTime, func() { t.Tape.Append(frame, done) }) // one frame is in flight
}

func (t countedTape) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	t.site.add(standbyReads, 1)
	return t.Tape.Read(ctx, from)
}

func (s *site) Shelf(context.Context) (shelf.Shelf, error) {
	return countedShelf{s.store.Open(), s}, nil
}

type countedShelf struct {
	shelf.Shelf
	site *site
}

func (s countedShelf) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	s.site.add(storeReads, 1)
	return s.Shelf.Read(ctx, id, off, n)
}

func (s countedShelf) Write(ctx context.Context, changes []shelf.Change) error {
	for _, c := range changes {
		s.site.add(shelfBytes, len(c.Data))
	}
	return s.Shelf.Write(ctx, changes)
}

// Listen counts on the connections that have no TLS, whose frames can be read.
func (s *site) Listen(ctx context.Context, addr string) (net.Listener, error) {
	l, err := s.Host.Listen(ctx, addr)
	if _, _, notTCP := net.SplitHostPort(addr); notTCP == nil || err != nil {
		return l, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inner == "" {
		s.inner = l.Addr().String()
	}
	return countedListener{l, s}, nil
}

func (s *site) Dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := s.Host.Dial(ctx, addr)
	s.mu.Lock()
	defer s.mu.Unlock()
	if addr != s.inner || err != nil {
		return c, err
	}
	return countedConn{c, s}, nil
}

type countedListener struct {
	net.Listener
	site *site
}

func (l countedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return countedConn{c, l.site}, nil
}

type countedConn struct {
	net.Conn
	site *site
}

// Write counts b, which has whole frames after the handshake.
func (c countedConn) Write(b []byte) (int, error) {
	c.site.add(writes, 1)
	c.site.add(sentBytes, len(b))
	for r := bytes.NewReader(b); ; c.site.add(frames, 1) {
		if _, err := wire.Read(r, len(b)); err != nil {
			return c.Conn.Write(b)
		}
	}
}
