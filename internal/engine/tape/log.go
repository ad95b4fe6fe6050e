package tape

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/internal/replica/waiters"
	"github.com/pawl-go/pawl/queue"
)

// DefaultCacheBytes is the default of Config.CacheBytes. It is small, since most entries are never read again.
const DefaultCacheBytes = 4 << 20

// Config has the sizes and times of a log. Zero values are replaced by the defaults.
type Config struct {
	CycleBytes int64 // of a cycle, after which the next one begins: 32 MiB
	FrameBytes int   // of a frame at most, its header aside: 512 KiB
	CacheBytes int   // of the newest entries that are kept in memory; old ones that were read get fetchedShare times that: DefaultCacheBytes
	Unsafe     int   // bytes that may wait to be safe; above, Append returns queue.ErrFull: 64 MiB
	InFlight   int   // frames that are handed to the tape and not safe yet: 4

	CycleAge time.Duration // after which the next cycle begins, so that a quiet log is trimmed too: 5 min
	Sign     time.Duration // an idle leader shows this often that it is alive: 250 ms
	Lease    time.Duration // the leader acts on nothing when it has heard of none of its frames for so long: 700 ms

	// Damaged is the place of a damaged frame that an operator gives up, with the rest of its tenure; nil: none.
	Damaged *int64
	// LeaseOf returns the lease that the leader with a home may hold, if that can be longer than Lease.
	LeaseOf func(home []byte) time.Duration

	// Keys turn encryption on. DataKey is that of the saved state, and is required with a mark; without it the first claim decides.
	Keys    *encryption.Keys
	DataKey *encryption.DataKey

	Random func() uint64
	Logger *slog.Logger
}

func (c Config) filled() Config {
	c.CycleBytes = cmp.Or(c.CycleBytes, 32<<20)
	c.FrameBytes = cmp.Or(c.FrameBytes, 512<<10)
	c.CacheBytes = cmp.Or(c.CacheBytes, DefaultCacheBytes)
	c.Unsafe = cmp.Or(c.Unsafe, 64<<20)
	c.InFlight = cmp.Or(c.InFlight, 4)
	c.CycleAge = cmp.Or(c.CycleAge, 5*time.Minute)
	c.Sign = cmp.Or(c.Sign, 250*time.Millisecond)
	c.Lease = cmp.Or(c.Lease, DefaultLease)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

// ErrDeposed is the error of a leader whose tenure is over.
var ErrDeposed = errors.New("another process writes the log now")

// Log is one process's part in a log on a tape. It reads what others write, and, once a claim of its own
// counts, it is the leader: then entries are appended to it. All methods may be called concurrently.
type Log struct {
	tape Tape
	cfg  Config

	over   chan struct{}   // closed when err is set
	life   context.Context // ends then
	stop   context.CancelFunc
	wg     sync.WaitGroup
	closed sync.Once

	mu      sync.Mutex
	work    sync.Cond // of the goroutine that sends
	w       core.Writer
	err     error     // why nothing is appended any more
	home    []byte    // how to reach the leader
	heard   time.Time // when a frame of another process was read that counted
	seen    Seen      // the newest frame that counts
	warned  bool      // of a stranger's frame
	parts   parts     // of a long entry that is being read
	cycles  []Cycle   // oldest first
	recent  blocks
	fetched stretches   // of old entries; it has its own mutex
	next    queue.Index // of the next entry; cycle 0 before the first
	counted queue.Index // newest entry that counts
	unsent  []*block    // the last one is still being filled
	sending int         // frames that the tape has, and that are not safe
	waiting int         // bytes that are not safe
	flight  []*sent     // frames whose worth is not known, in their order
	reading bool        // catchUp runs
	lingers bool        // see Linger

	tentative     *block // ends with the entry that awaits Confirm; nil for none
	awaitsConfirm bool   // the sender waits for that

	resigns  bool          // this process resigns once all is sent
	fresh    time.Time     // when the newest of my frames that counts was sent
	later    time.Time     // the lease begins then: until then the last leader may have one
	counting waiters.List  // for entries to count
	news     chan struct{} // closed at the next change; nil: nobody waits for one

	lingerTimer *time.Timer // see LingerBriefly
	lingerEnds  bool        // that timer runs

	key        *encryption.DataKey
	damage     damage
	rhythm     rhythm
	warnedSlow time.Time
	commits    commitTimes
	lastCommit struct { // see warnIfSlow
		ended time.Time
		took  time.Duration
	}
}

// sent is a frame of this process that was handed to the tape.
type sent struct {
	core.Head
	block *block
	bytes int
	made  time.Time
	safe  bool
	at    int64
}

// Open returns the log as of a mark, and reads on from there to its end. Without a mark it reads from the
// first frame. The tape is closed with the log, or when Open fails.
func Open(ctx context.Context, t Tape, m Mark, c Config) (*Log, error) {
	l, err := openLog(ctx, t, m, c)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open log: %w", err), t.Close())
	}
	return l, nil
}

func openLog(ctx context.Context, t Tape, m Mark, c Config) (*Log, error) {
	l := &Log{tape: t, cfg: c.filled(), key: c.DataKey, over: make(chan struct{}), heard: time.Now()}
	l.fetched.limit, l.fetched.loading = fetchedShare*l.cfg.CacheBytes, map[int64]*loading{}
	l.work.L = &l.mu
	l.life, l.stop = context.WithCancel(context.Background())
	first, end, err := t.Ends(ctx)
	if err != nil {
		return nil, err
	}
	switch {
	case m.Place == 0 && first > 0:
		return nil, fmt.Errorf("%w: it begins at %d, and there is no saved state; %s", ErrTrimmed, first, restoreAdvice)
	case m.Place < first:
		return nil, fmt.Errorf("%w: it begins at %d, and the saved state needs it from %d on; %s", ErrTrimmed, first, m.Place, restoreAdvice)
	case m.Place > end:
		return nil, fmt.Errorf("%w, or is another one: it ends at %d, and the saved state needs it up to %d; %s", ErrLost, end, m.Place, restoreAdvice)
	}
	l.w = core.NewWriter(m.View, m.Place)
	l.home, l.cycles = m.Home, m.Cycles
	if n := len(l.cycles); n > 0 {
		l.next = l.cycles[n-1].end()
		l.counted = l.next - 1
	}
	if err := l.readTo(ctx, end); err != nil {
		return nil, err
	}
	l.forget(first)
	return l, nil
}

const restoreAdvice = "put back a copy of the state that matches the log, or fill an empty engine with pawl restore"

var (
	// ErrAway is matched when the system below does not answer now.
	ErrAway = errors.New("the log cannot be reached")
	// ErrMissing is matched when the system answers that it has no such log. ErrAway may match too, since a new log takes time to be known.
	ErrMissing = errors.New("there is no such log")
	// ErrTrimmed is matched when frames are needed that were removed.
	ErrTrimmed = errors.New("records that are needed were removed from the log")
	// ErrLost is matched when the system below has lost frames that it had acknowledged.
	ErrLost = errors.New("the log has lost records that were acknowledged")
)

// Close closes the tape, once. A leader that is to be followed at once resigns first.
func (l *Log) Close() (err error) {
	l.mu.Lock()
	l.end(queue.ErrClosed)
	l.mu.Unlock()
	l.closed.Do(func() { err = l.tape.Close() }) // ends an Append that waits for room
	l.wg.Wait()
	return err
}

// end says that nothing is appended any more. mu is held.
func (l *Log) end(err error) {
	if l.err != nil {
		return
	}
	l.err = err
	close(l.over)
	l.stop()
	l.counting.FailAbove(0, err)
	l.work.Broadcast()
	l.announce()
}

// announce wakes those who wait for a change. mu is held.
func (l *Log) announce() {
	if l.news != nil {
		close(l.news)
		l.news = nil
	}
}

// change waits for the next change. mu is held, but not while it waits.
func (l *Log) change(ctx context.Context, atMost time.Duration) error {
	if l.news == nil {
		l.news = make(chan struct{})
	}
	news := l.news
	l.mu.Unlock()
	defer l.mu.Lock()
	late := time.NewTimer(atMost)
	defer late.Stop()
	select {
	case <-news:
	case <-late.C:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return nil
}

// Over is closed when the log takes no entries any more: Err says why.
func (l *Log) Over() <-chan struct{} { return l.over }

// Err returns why the log takes no entries any more.
func (l *Log) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}

// Last returns the newest entry, which may not count yet.
func (l *Log) Last() queue.Index {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last()
}

func (l *Log) last() queue.Index {
	if len(l.cycles) == 0 {
		return 0
	}
	return l.next - 1
}

// Durable returns the newest entry that counts.
func (l *Log) Durable() queue.Index {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.counted
}
