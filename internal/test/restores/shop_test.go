package restores

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

const (
	order pawl.Workflow[string, string] = "order"
	day                                 = 24 * time.Hour
)

// shop is an application with the outside world, which no restore takes back.
type shop struct {
	*testing.T
	isServed bool
	eng      engine.Engine
	server   *remote.Server // nil unless isServed
	app      *pawl.App

	mu      sync.Mutex
	effects []string
	keys    map[string]time.Time
}

// play runs a scene on a simulated clock: with an embedded engine, and with a server, to which a worker sends its notes lazily.
func play(t *testing.T, name string, scene func(*shop)) {
	for place, isServed := range map[string]bool{"embedded": false, "served": true} {
		t.Run(name+"/"+place, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &shop{T: t, isServed: isServed, keys: map[string]time.Time{}}
				s.start(sim.NewDisk(1))
				defer s.stop()
				scene(s)
			})
		})
	}
}

func (s *shop) must(err error) {
	if s.Helper(); err != nil {
		s.Fatal(err)
	}
}

func (s *shop) open(disk *sim.Disk) engine.Engine {
	eng, err := sim.Open(disk, sim.Options{Options: engine.Options{App: "shop", Logger: slog.New(slog.DiscardHandler)}})
	s.must(err)
	return eng
}

func (s *shop) start(disk *sim.Disk) {
	s.eng = s.open(disk)
	eng := s.eng
	if s.isServed {
		eng = s.serve()
	}
	app, err := probe.NewApp(eng, pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	s.app = app.(*pawl.App)
	pawl.RegisterWorkflow(s.app, order, s.follow)
	pawl.RegisterFunc(s.app, func(string) *clerk { return &clerk{s} })
	s.must(s.app.Start(s.Context()))
}

// serve offers the engine on a network in memory, and returns its client.
func (s *shop) serve() engine.Engine {
	options := engine.Options{App: "shop", Logger: slog.New(slog.DiscardHandler)}
	host := memnet.New(func() time.Duration { return time.Millisecond }).Host()
	l, err := host.Listen(s.Context(), "")
	s.must(err)
	s.server, err = remote.NewServer(sim.Archive(s.eng).(remote.Host), remote.ServerConfig{App: options.App, Logger: options.Logger, Heartbeat: time.Hour})
	s.must(err)
	s.server.Serve(l, "")
	client, err := remote.Connect(s.Context(), line{host, l.Addr().String()}, options)
	s.must(err)
	return client
}

// line is a remote.Dialer.
type line struct {
	host    *memnet.Host
	address string
}

func (l line) String() string { return l.address }

func (l line) Dial(ctx context.Context) (net.Conn, string, error) {
	conn, err := l.host.Dial(ctx, l.address)
	return conn, "", err
}

func (s *shop) stop() {
	if s.must(s.app.Close()); s.isServed {
		s.must(errors.Join(s.server.Close(), s.eng.Close()))
		s.pass(time.Second) // the connections end
	}
}

func (s *shop) client() context.Context { return s.app.Context(s.Context()) }

// pass lets time pass, and returns when all work waits.
func (s *shop) pass(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // virtual time
	synctest.Wait()
}

func (s *shop) begin(id, script string) {
	s.must(order.Start(s.client(), id, script).Err())
	s.pass(time.Second)
}

func (s *shop) approve(id string) {
	s.must(pawl.Offer(s.client(), order.Ref(id), "approval", true))
	s.pass(time.Second)
}

// backUp makes a backup. The result restores it on a new disk, and replaces the application.
func (s *shop) backUp() (restore func(isMove bool)) {
	made := time.Now() //nolint:forbidigo // the clock of the bubble
	var records [][]byte
	s.must(sim.Archive(s.eng).Export(s.Context(), func(b []byte) error {
		records = append(records, slices.Clone(b))
		return nil
	}))
	return func(isMove bool) {
		s.stop()
		ctx, disk := s.Context(), sim.NewDisk(2)
		if !isMove {
			ctx = engine.WithLostSince(ctx, made)
		}
		eng := s.open(disk)
		s.must(errors.Join(sim.Archive(eng).Import(ctx, func(yield func([]byte, error) bool) {
			for i := 0; i < len(records) && yield(records[i], nil); i++ {
			}
		}), eng.Close()))
		s.pass(time.Second)
		s.start(disk)
		s.pass(time.Second)
	}
}

// doubts returns the invocations that wait for a settlement, each with its one open doubt. A run that waits for such a call is left out.
func (s *shop) doubts() (list []engine.Info) {
	operator := probe.Worker(s.app).Session().Operator()
	for in, err := range operator.Invocations(s.Context(), engine.Query{}) {
		if s.must(err); in.Status != engine.StatusParked {
			continue
		}
		in, err = operator.Invocation(s.Context(), in.Request.ID)
		s.must(err)
		in.Doubts = slices.DeleteFunc(in.Doubts, func(d engine.Doubt) bool { return d.Settled })
		if len(in.Doubts) > 1 || !in.Outcome.Failure.AwaitsSettlement() {
			s.Fatalf("%v is parked, and has the doubts %v: %s", in.Request.Actor, in.Doubts, in.Why)
		}
		if len(in.Doubts) == 1 {
			list = append(list, in)
		}
	}
	return list
}

// settle settles the only action in doubt. A nil outcome says that it has not happened.
func (s *shop) settle(outcome *engine.Outcome) {
	s.Helper()
	doubts := s.doubts()
	if len(doubts) != 1 {
		s.Fatalf("%d invocations wait for a settlement", len(doubts))
	}
	d := doubts[0].Doubts[0]
	s.must(probe.Worker(s.app).Session().Operator().Settle(s.Context(), doubts[0].Request.ID, engine.Settlement{Step: d.Step, Seen: d.Seen, Outcome: outcome}))
	s.pass(time.Minute)
}

func (s *shop) want(doubts int, effects ...string) {
	s.Helper()
	if n := len(s.doubts()); n != doubts {
		s.Errorf("%d invocations wait for a settlement; want %d", n, doubts)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.effects, effects) {
		s.Fatalf("the effects are %q; want %q", s.effects, effects)
	}
}

func (s *shop) mail(_ context.Context, text string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.effects = append(s.effects, text)
	return "", nil
}

func (s *shop) charge(ctx context.Context, text string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if key := pawl.StepID(ctx); time.Since(s.keys[key]) > day { //nolint:forbidigo // the clock of the bubble
		s.keys[key], s.effects = time.Now(), append(s.effects, text) //nolint:forbidigo // likewise
	}
	return "", nil
}

type clerk struct{ shop *shop }

func (c *clerk) Follow(ctx context.Context, script string) (string, error) {
	return c.shop.follow(ctx, script)
}

// follow runs the words of a script. A word that starts other work passes the rest of the script on.
func (s *shop) follow(ctx context.Context, script string) (_ string, err error) {
	desk, once := pawl.Actor[*clerk]("desk"), pawl.Backoff{Timeout: time.Minute}
	for word := ""; script != "" && err == nil; {
		word, script, _ = strings.Cut(script, " ")
		verb, argument, _ := strings.Cut(word, ":")
		d, _ := time.ParseDuration(argument) // zero for other arguments
		switch verb {
		case "approval":
			_, err = pawl.Receive[bool](ctx, "approval")
		case "race":
			_, err = pawl.Any(ctx, pawl.Ask[bool](ctx, "approval", nil), pawl.Timer(ctx, word, pawl.After(d)))
		case "sleep":
			err = pawl.Sleep(ctx, word, d)
		case "mail":
			_, err = pawl.ActOn(ctx, word, s.mail, word, pawl.AtMostOnce, once)
		case "post":
			_, err = pawl.ActOn(ctx, word, s.mail, word, pawl.AtMostOnce, once, pawl.Undo(desk, (*clerk).Follow, "charge:back"))
		case "charge":
			_, err = pawl.ActOn(ctx, word, s.charge, word)
		case "book":
			_, err = pawl.Act(ctx, word, func(context.Context) (string, error) { return "", nil }, pawl.Undo(desk, (*clerk).Follow, "mail"))
		case "fail":
			err = pawl.Final(errors.New("sold out"))
		case "beside":
			branches := pawl.Branches[string](ctx, 0)
			for part := range strings.SplitSeq(script, " | ") {
				branches.Go(func(ctx context.Context) (string, error) { return s.follow(ctx, part) })
			}
			_, err = branches.Wait()
			return "", err
		case "child":
			return order.Delegate(ctx, "child", script).Wait(ctx)
		case "start":
			return "", order.Start(ctx, "other", script).Err()
		case "call":
			return pawl.Call(ctx, desk, (*clerk).Follow, script)
		case "tell":
			return "", pawl.Tell(ctx, desk, (*clerk).Follow, script, pawl.After(d))
		case "tail":
			return pawl.TailCall(ctx, order.Ref("a"), order.Run, script)
		}
	}
	return "", err
}
