package lines

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/queue"
)

// The tests of package sdk run both SDKs on this package. These ones play an application that
// misbehaves, on virtual time.

type world struct {
	*testing.T
	eng    engine.Engine
	client *dispatch.Worker

	payloadLimit int // of the applications that connect
}

var quiet = slog.New(slog.DiscardHandler)

func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		eng, err := memdisk.New(1).Open(queue.Process, engine.Options{App: "test", Logger: quiet})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { eng.Close() })
		client, _ := dispatch.New(dispatch.Config{Name: "client", Logger: quiet})
		if err := client.Join(t.Context(), eng); err != nil {
			t.Fatal(err)
		}
		defer client.Close(context.Background())
		test(&world{T: t, eng: eng, client: client})
	})
}

func (w *world) call(id, method, input string) *dispatch.Wait {
	p, err := w.client.Go(w.Context(), dispatch.Call{To: engine.Actor{Type: "A", ID: id}, Method: method, Payload: []byte(input)})
	if err != nil {
		w.Fatal(err)
	}
	return p
}

func (w *world) fails(p *dispatch.Wait, code engine.Code) {
	w.Helper()
	if o, err := p.Outcome(w.Context()); err != nil || o.Failure == nil || o.Failure.Code != string(code) {
		w.Errorf("%+v, %v; want %s", o, err, code)
	}
}

type app struct {
	*world
	net.Conn
	in     *bufio.Scanner
	served chan struct{}
}

const hello = `{"op":"hello","v":2,"types":{"A":{"methods":["m","r"],"readonly":["r"]}}}`

func (w *world) connect(silence time.Duration, first string) *app {
	here, there := net.Pipe()
	a := &app{w, here, bufio.NewScanner(here), make(chan struct{})}
	go func() {
		defer close(a.served)
		Serve(context.Background(), NewConn(there), Config{Engine: w.eng, Logger: quiet, Silence: silence, New: func(h Hosting) (*dispatch.Worker, error) {
			return dispatch.New(dispatch.Config{Name: w.client.Session().NewID().String(), Types: h.Types, Logger: quiet, PayloadLimit: w.payloadLimit})
		}})
	}()
	w.Cleanup(a.die)
	io.WriteString(here, first+"\n")
	return a
}

func (a *app) die() {
	a.Close()
	<-a.served
}

// gets returns the next message but for a hello, which must have the op.
func (a *app) gets(op string) *Message {
	a.Helper()
	a.in.Scan()
	m, err := Decode(a.in.Bytes())
	if err == nil && m.Op == "hello" {
		return a.gets(op)
	}
	if err != nil || m.Op != op {
		a.Fatalf("%s, %v; want %s", a.in.Text(), err, op)
	}
	return m
}

// getsTurn returns the next done of a workflow whose code is idle whenever the engine asks.
func (a *app) getsTurn() *Message {
	a.Helper()
	for a.in.Scan() {
		switch m, err := Decode(a.in.Bytes()); {
		case err != nil:
			a.Fatal(err)
		case m.Op == "done":
			return m
		case m.Op == "idle":
			a.Write((&Message{Op: "idle", Run: m.Run}).Append(nil))
		case m.Op != "hello":
			a.Fatalf("%s; want done", a.in.Text())
		}
	}
	a.Fatal("the connection has ended; want done")
	return nil
}

func (a *app) ends(run *Message) {
	a.Write((&Message{Op: "end", Run: run.Run, Value: []byte("1")}).Append(nil))
}

func TestMethodThatKillsItsProcessIsParked(t *testing.T) {
	inWorld(t, func(w *world) {
		p := w.call("a", "m", "")
		for range 16 {
			a := w.connect(0, hello)
			a.gets("run")
			io.WriteString(a, `{"op":"end","run":2}`) // half a line
			a.die()
		}
		w.connect(0, hello)
		w.fails(p, engine.ErrParked)
	})
}

func TestSilentApplicationLosesItsRun(t *testing.T) {
	inWorld(t, func(w *world) {
		w.call("a", "m", "")
		a := w.connect(10*time.Second, hello)
		a.gets("run")
		for range 20 {
			a.gets("ping")
			io.WriteString(a, `{"op":"pong"}`+"\n")
		}
		if m := w.connect(0, hello).gets("run"); m.Attempt != 2 || m.State == nil {
			t.Errorf("%+v", m)
		}
	})
}

func TestReadGoesOnElsewhere(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.connect(0, hello)
		go func() {
			a.gets("run")
			a.die()
			b := w.connect(0, hello)
			b.ends(b.gets("run"))
		}()
		if o, err := w.client.Read(w.Context(), dispatch.Call{To: engine.Actor{Type: "A", ID: "a"}, Method: "R"}); err != nil || string(o.Value) != "1" {
			t.Errorf("%+v, %v", o, err)
		}
	})
}

func TestCancelledRunKeepsItsActor(t *testing.T) {
	inWorld(t, func(w *world) {
		p, _, a := w.call("a", "m", ""), w.call("a", "m", ""), w.connect(0, hello)
		run := a.gets("run")
		w.client.Session().Operator().Cancel(w.Context(), p.ID(), "", true)
		a.gets("cancel")
		w.fails(p, engine.ErrCanceled)
		synctest.Wait()
		io.WriteString(a, `{"op":"attach","n":1,"inv":"?"}`+"\n")
		a.gets("done") // and not the next run
		a.ends(run)
		a.gets("drop")
		a.gets("run")
	})
}

func TestPayloadsOfOthers(t *testing.T) {
	inWorld(t, func(w *world) {
		a := w.connect(0, hello)
		w.fails(w.call("\xff", "m", ""), engine.ErrBadPayload)
		w.fails(w.call("a", "m", `1}`+"\n"+`{"op":"bye"`), engine.ErrBadPayload)
		w.call("a", "m", "[\n1]")
		if m := a.gets("run"); string(m.Input) != "[1]" || m.State == nil {
			t.Errorf("%+v", m)
		}
	})
}

func TestRefusals(t *testing.T) {
	for lines, want := range map[string]string{
		`{"op":"call"}`:                              "must be hello",
		`{"op":"hello","v":9}`:                       "Upgrade the engine",
		`{"op":"hello","v":1}`:                       "Upgrade the SDK",
		`{"op":"hello","v":2,"types":{"A":null}}`:    "no methods",
		strings.Replace(hello, "A", "pawl.topic", 1): "cannot be the name",
		hello + "\n" + `{"op":"dance"}`:              "dance",
		hello + "\n[]":                               "not a message",

		`{"op":"hello","v":2,"types":{"A":{"methods":["m"],"limit_runs":{"name":"l","at_once":1}}}}`:      "A is no workflow",
		`{"op":"hello","v":2,"types":{"w":{"methods":["@workflow"],"limit_runs":{"name":"l","rate":1}}}}`: "cannot have a rate",
		`{"op":"hello","v":2,"types":{"w":{"methods":["@workflow"],"limit_runs":{"name":"l","cost":2}}}}`: "has a cost",
	} {
		inWorld(t, func(w *world) {
			if got := w.connect(0, lines).gets("bye").Error.Message; !strings.Contains(got, want) {
				t.Errorf("%s: %s", lines, got)
			}
		})
	}
}

// FuzzLink: no lines crash a link with a running method, or keep it from ending.
func FuzzLink(f *testing.F) {
	for op := range strings.FieldsSeq("end changes call start attach tell publish schedule unschedule subscribe put get scan act acted ask await find answer leave") {
		f.Add(`{"op":"` + op + `","run":2}` + "\n" + `{"op":"` + op + `"}`)
		f.Add(`{"op":"` + op + `","run":2,"n":1,"to":["A","a"],"method":"m","name":"x","tail":{},"limit":-1,"after":1e99}`)
	}
	f.Fuzz(func(t *testing.T, lines string) {
		inWorld(t, func(w *world) {
			w.call("a", "m", "")
			a := w.connect(0, hello)
			a.gets("run")
			io.WriteString(a, lines+"\n")
			synctest.Wait()
		})
	})
}

// FuzzDecode: Append writes all that Decode has read.
func FuzzDecode(f *testing.F) {
	for _, line := range []string{
		`{"op":"call","to":["A","é"],"method":"m","input":{"a":["}\"",1]},"n":1,"key":"k"}`,
		`{"op":"end","run":2,"value":null,"set":{"a":1,"b":[{}]}}`,
	} {
		f.Add([]byte(line))
	}
	f.Add([]byte(hello))
	f.Add([]byte(`{"op":"run","n":1,"run":2,"obj":3,"to":["ü","\"\n"],"method":"m","input":null,"key":"k","inv":"i","step":4,"try":5,"value":[],"state":{}}`))
	f.Fuzz(func(t *testing.T, line []byte) {
		m, err := Decode(line)
		want, unfit := json.Marshal(m)
		if errors.Join(err, unfit) != nil {
			return
		}
		if back, err := Decode(m.Append(nil)); err != nil || !bytes.Equal(encode(back), want) {
			t.Errorf("%s, %v; want %s", m.Append(nil), err, want)
		}
	})
}
