//go:build packages

package database_test

import (
	"bytes"
	"io"
	"net"
	"sync/atomic"
	"testing"
)

// commitAnswer is the message by which PostgreSQL reports a commit.
const commitAnswer = "C\x00\x00\x00\x0bCOMMIT\x00"

// proxy stands between a program and PostgreSQL, and loses answers.
type proxy struct {
	addr  string
	fault atomic.Pointer[fault]
}

// fault applies to the answers that contain a text.
type fault struct {
	text string
	skip atomic.Int32 // so many of these answers pass first
	// Without hold, the connection of one answer ends instead. With hold, that answer and all later ones never arrive.
	hold bool
	hit  chan struct{}
}

func newProxy(t *testing.T, server string) *proxy {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	p := &proxy{addr: l.Addr().String()}
	go func() {
		for program, err := l.Accept(); err == nil; program, err = l.Accept() {
			if database, err := new(net.Dialer).DialContext(t.Context(), "tcp", server); err == nil {
				go p.pass(program, database)
			}
		}
	}()
	return p
}

// lose arms a fault, and returns a channel that is closed when it strikes.
func (p *proxy) lose(text string, skip int32, hold bool) <-chan struct{} {
	f := &fault{text: text, hold: hold, hit: make(chan struct{})}
	f.skip.Store(skip)
	p.fault.Store(f)
	return f.hit
}

func (p *proxy) pass(program, database net.Conn) {
	defer program.Close()
	go func() {
		_, _ = io.Copy(database, program)
		_ = database.Close()
	}()
	for buffer := make([]byte, 1<<16); ; {
		n, err := database.Read(buffer)
		if f := p.fault.Load(); f != nil && bytes.Contains(buffer[:n], []byte(f.text)) {
			left := f.skip.Add(-1)
			if left == -1 {
				close(f.hit)
			}
			if left < 0 && f.hold {
				continue
			} else if left == -1 {
				return
			}
		}
		if _, lost := program.Write(buffer[:n]); err != nil || lost != nil {
			return
		}
	}
}
