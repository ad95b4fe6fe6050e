package httpapi_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/server/httpapi/web/webtest"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

const deposit = "/v1/actors/Account/a/%s/Deposit"

// inSmallContainer runs a test on virtual time, with a server whose budget has room for one body of 4 MiB.
func inSmallContainer(t *testing.T, test func(t *testing.T, f *fake, l webtest.Pipes)) {
	defer memory.Assume(64 << 20)()
	synctest.Test(t, func(t *testing.T) {
		f, l, quiet := newFake(), make(webtest.Pipes), slog.New(slog.DiscardHandler)
		s := v1.Serve(l, v1.New(v1.Config{Runtime: f, Wait: time.Hour, MaxWait: time.Hour, Logger: quiet}), web.Config{Logger: quiet})
		t.Cleanup(func() {
			_ = s.Close()
			<-time.After(time.Minute) // net/http lingers after a refusal
		})
		test(t, f, l)
	})
}

// announce sends the head of a request that waits for 100 Continue.
func announce(t *testing.T, l webtest.Pipes, verb string, size int) net.Conn {
	c := l.Connect()
	t.Cleanup(func() { _ = c.Close() })
	if _, err := fmt.Fprintf(c, "POST "+deposit+" HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n", verb, size); err != nil {
		t.Fatal(err)
	}
	return c
}

// answers sends some bytes, and wants a status at a time since the test began.
func answers(t *testing.T, c net.Conn, sent string, status int, at time.Duration) string {
	t.Helper()
	resp, text := webtest.Get(t, c, sent)
	if took := time.Since(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)); resp.StatusCode != status || took != at { //nolint:forbidigo // the bubble's clock
		t.Fatalf("%s %s after %v, want %d after %v", resp.Status, text, took, status, at)
	}
	return text
}

func TestBodiesWaitAtTheDoor(t *testing.T) {
	inSmallContainer(t, func(t *testing.T, _ *fake, l webtest.Pipes) {
		stalled := announce(t, l, "tell", large.Inspected)
		answers(t, stalled, "", 100, 0)
		next := announce(t, l, "tell", large.Inspected)
		synctest.Wait()

		small := announce(t, l, "tell", 1)
		answers(t, small, "", 100, 0)
		answers(t, small, "1", 202, 0)

		answers(t, next, "", 100, 10*time.Second)
		answers(t, stalled, "", 408, 10*time.Second)
		answers(t, next, paper("", large.Inspected), 202, 10*time.Second)
	})
}

func TestABodyMayTakeLongIfItKeepsComing(t *testing.T) {
	inSmallContainer(t, func(t *testing.T, _ *fake, l webtest.Pipes) {
		const piece, pause = 256 << 10, 9 * time.Second
		slow := announce(t, l, "tell", large.Inspected)
		answers(t, slow, "", 100, 0)
		next := announce(t, l, "tell", large.Inspected)
		body := paper("", large.Inspected)
		for ; len(body) > piece; body = body[piece:] {
			if _, err := io.WriteString(slow, body[:piece]); err != nil {
				t.Fatal(err)
			}
			<-time.After(pause)
		}
		answers(t, slow, body, 202, 15*pause)
		answers(t, next, "", 100, 15*pause)
		answers(t, next, paper("", large.Inspected), 202, 15*pause)
	})
}

func TestACallThatWaitsHasLeftTheDoor(t *testing.T) {
	inSmallContainer(t, func(t *testing.T, f *fake, l webtest.Pipes) {
		call := announce(t, l, "call", large.Inspected)
		answers(t, call, "", 100, 0)
		if _, err := io.WriteString(call, paper("", large.Inspected)); err != nil {
			t.Fatal(err)
		}
		answers(t, announce(t, l, "tell", large.Inspected), "", 100, 0)
		close(f.ended)
		answers(t, call, "", 200, 0)
	})
}

func TestABodyBeyondTheLimitIsNotRead(t *testing.T) {
	inSmallContainer(t, func(t *testing.T, _ *fake, l webtest.Pipes) {
		if text := answers(t, announce(t, l, "tell", large.Limit+1), "", 413, 0); !strings.Contains(text, "268435456") || !strings.Contains(text, "object store") {
			t.Error(text)
		}
	})
}

// The bodies that wait must not fill the window of a connection, which the admitted one needs.
func TestTheDoorOverHTTP2(t *testing.T) {
	inSmallContainer(t, func(t *testing.T, _ *fake, l webtest.Pipes) {
		var only http.Protocols
		only.SetUnencryptedHTTP2(true)
		c := http.Client{Transport: &http.Transport{Protocols: &only, MaxConnsPerHost: 1, DialContext: func(context.Context, string, string) (net.Conn, error) { return l.Connect(), nil }}}
		defer c.CloseIdleConnections()
		var senders sync.WaitGroup
		for range 6 {
			senders.Go(func() {
				r, _ := http.NewRequestWithContext(t.Context(), "POST", "http://x"+fmt.Sprintf(deposit, "tell"), strings.NewReader(paper("", large.Inspected)))
				resp, err := c.Do(r)
				if err != nil || resp.Body.Close() != nil || resp.StatusCode != 202 {
					t.Error(resp, err)
				}
			})
		}
		senders.Wait()
	})
}

// The fake has its values inline, as format 47 has stored them.
func TestAListFitsTheBudget(t *testing.T) {
	defer memory.Assume(256 << 20)()
	f := newFake()
	h := v1.New(v1.Config{Runtime: f})
	for size, most := range map[int]int{large.From - 1: 5 << 20, large.Inspected: 100 << 10} {
		value := []byte(paper("", size))
		f.infos = nil
		for i := range 200 {
			f.infos = append(f.infos, engine.Info{Request: &engine.Request{Payload: value}, Status: engine.StatusQueued, Cursor: engine.Cursor{At: engine.Position(200 - i)}})
		}
		if w := ask(h, "GET", "/v1/invocations?values=true&limit=200", ""); w.Code != 200 || w.Body.Len() > most {
			t.Errorf("a page with values of %d bytes: %d with %d bytes", size, w.Code, w.Body.Len())
		}
	}
}
