package leadertest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/faultnet"
)

// BadDays causes the failures of processes and of the log's content. Empty returns the URL of an empty engine, with
// at least one parameter.
func BadDays(t *testing.T, empty func(*testing.T) string) {
	for _, day := range []struct {
		name string
		run  func(t *testing.T, url string)
	}{
		{"keeper killed before two candidates", killed},
		{"keeper leaves", leaves},
		{"keeper stopped and woken", zombie},
		{"keeper cut off from the log", cutFromLog},
		{"keeper cut off from its components", cutFromWorkers},
		{"candidate killed while it opens", killedOpening},
		{"records of a stranger", strangers},
		{"log trimmed by its keeper", trimmed},
		{"log trimmed too early", trimmedEarly},
		{"clocks five minutes apart", clocks},
	} {
		t.Run(day.name, func(t *testing.T) { day.run(t, empty(t)) })
	}
}

func killed(t *testing.T, url string) {
	s := Open(t, url, 1)
	s.Start("&keeper=prefer")
	s.Start("&keeper=prefer")
	for range 2 { // the key is in memory at first, and then on the shelf
		s.Counts("keyed", 1, pawl.Key("k"))
		s.Leader().Kill()
		s.Works()
	}
	s.Counts("keyed", 1, pawl.Key("k"))
	s.Check()
}

func leaves(t *testing.T, url string) {
	s := Open(t, url, 2)
	old := s.Leader()
	if old.Stop(); old.ExitCode() != 0 {
		t.Errorf("the keeper ended with code %d", old.ExitCode())
	}
	s.Check()
}

func zombie(t *testing.T, url string) {
	s := Open(t, url, 2)
	old := s.Leader()
	s.Must(system.Pause(old.PID()))
	s.Works()
	s.Must(system.Resume(old.PID()))
	s.Logs("no longer the leader")
	s.Leader().Kill() // the zombie is a candidate again
	s.Check()
}

func cutFromLog(t *testing.T, url string) {
	s := Open(t, url, 2)
	cut := filepath.Join(s.dir, s.leaderName()+".cut")
	s.Must(os.WriteFile(cut, nil, 0o600))
	s.Works()
	s.Must(os.Remove(cut))
	s.Logs("no longer the leader")
	s.Check()
}

func cutFromWorkers(t *testing.T, url string) {
	url = strings.Replace(url, Apart, "", 1) // the leader advertises a proxy
	s := newSite(t, url)
	addrs, err := ports.Addresses(1)
	s.Must(err)
	proxy, err := faultnet.Listen(addrs[0])
	s.Must(err)
	defer proxy.Close()
	s.Start("&listen=" + addrs[0] + "&advertise=" + proxy.Addr())
	s.join()
	proxy.Refuse()
	if _, cfg, err := leader.Resolve(t.Context(), parse(t, url), engine.Options{App: App}); err == nil && cfg.Bus != nil {
		s.Works() // through the relay
		url += "&relay=no"
	}
	Rejects(t, url+"&keeper=no", "does not answer from here")
	time.Sleep(2 * time.Second) // the length of the outage: more than the grace of a session
	proxy.Release()
	s.Check()
}

func killedOpening(t *testing.T, url string) {
	s := Open(t, url, 1)
	first, doomed := s.Leader(), s.start("", diesOpening)
	first.Kill()
	<-doomed.Done()
	s.Start("")
	s.Check()
}

// tape opens the log as any program could.
func (s *Site) tape() tape.Tape {
	tp, err := System(s.t, s.url).Tape(s.t.Context())
	s.Must(err)
	s.t.Cleanup(func() { _ = tp.Close() })
	return tp
}

func strangers(t *testing.T, url string) {
	s := Open(t, url, 2)
	tp, stored := s.tape(), make(chan error)
	for _, record := range []string{"", `{"order": 17}`, strings.Repeat("pwd ", 100)} {
		tp.Append([]byte(record), func(_ int64, err error) { stored <- err })
		s.Must(<-stored)
	}
	s.Logs("a record that is not Pawl's")
	s.Leader().Kill()
	s.Check()
}

// Trimming has the parameters by which a leader soon removes the beginning of the log.
const Trimming = "&cycle=64KiB&retain=0s"

// AwaitTrim waits until the leader has removed the beginning of the log.
func (s *Site) AwaitTrim() {
	tp := s.tape()
	s.Await("a trimmed log", func() bool {
		first, _, err := tp.Ends(s.t.Context())
		s.Must(err)
		return first > 0
	})
}

func trimmed(t *testing.T, url string) {
	s := Open(t, url+Trimming, 2)
	s.Counts("asleep", 1, pawl.Key("k"))
	s.AwaitTrim()
	s.Leader().Kill() // the next one has read the cycles that are gone
	s.Works()
	s.Start("") // this one knows them from a mark
	s.Leader().Kill()
	s.Counts("asleep", 1, pawl.Key("k")) // only the store has the key
	s.Counts("asleep", 2)
	s.Remembers("asleep", 2)
	s.Check()
}

func trimmedEarly(t *testing.T, url string) {
	s := Open(t, url, 1)
	s.Check()
	tp := s.tape()
	_, next, err := tp.Ends(t.Context())
	s.Must(err)
	s.Must(tp.Trim(t.Context(), next-1))
	Rejects(t, url, "pawl restore")
	Finds(t, url, "log", engine.Unsafe, tape.ErrTrimmed.Error())
}

func clocks(t *testing.T, url string) {
	s := Open(t, url, 1)
	for _, skew := range []string{clockAhead, clockBehind} {
		old := s.Leader()
		s.start("", skew)
		old.Kill()
		s.Works()
	}
	s.Check()
}
