//go:build systems

package postgres_test

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// blocked is a tape and a shelf that give a statement up after 2.1 s, the least time.
type blocked struct {
	*testing.T
	sql  func(string) string
	sys  leader.System
	tape tape.Tape
}

func openBlocked(t *testing.T, via func(t *testing.T, server string) string) *blocked {
	t.Parallel()
	p := rig.Postgres(t, "", "client_min_messages=error") // this setting hides warnings
	b := &blocked{T: t, sql: psql(t, p)}
	b.sql(`SET synchronous_commit = local; CREATE ROLE shop LOGIN; CREATE SCHEMA pawl AUTHORIZATION shop`)
	b.sys = leadertest.System(t, "postgres://shop@"+via(t, p.Addr())+"/postgres?schema=pawl&answer_timeout=2100ms")
	var err error
	if b.tape, err = b.sys.Tape(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.tape.Close() })
	b.succeeds(b.append())
	return b
}

func direct(_ *testing.T, server string) string { return server }

// withoutCloses returns the address of a proxy that keeps its connection to the server when a client closes its own.
func withoutCloses(t *testing.T, server string) string {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for in, err := l.Accept(); err == nil; in, err = l.Accept() {
			if out, err := new(net.Dialer).DialContext(t.Context(), "tcp", server); err == nil {
				context.AfterFunc(t.Context(), func() { in.Close(); out.Close() })
				go io.Copy(out, in)
				go io.Copy(in, out)
			}
		}
	}()
	return l.Addr().String()
}

func (b *blocked) append() <-chan error {
	done := make(chan error, 1)
	b.tape.Append([]byte("frame"), func(_ int64, err error) { done <- err })
	return done
}

func (b *blocked) succeeds(done <-chan error) {
	b.Helper()
	if err := <-done; err != nil {
		b.Fatal(err)
	}
}

// sessions returns the process ids of Pawl's sessions that meet a condition.
func (b *blocked) sessions(condition string) []string {
	rows := b.sql(`SELECT pg_stat_clear_snapshot(); SELECT pid FROM pg_stat_activity WHERE usename = 'shop' AND ` + condition)
	return strings.Fields(strings.NewReplacer("[", "", "]", "").Replace(rows))
}

func (b *blocked) await(what string, holds func() bool) {
	b.Helper()
	for began := time.Now(); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			b.Fatalf("gave up waiting for %s", what)
		}
	}
}

// first waits for a session that meets a condition.
func (b *blocked) first(condition string) (pid string) {
	b.Helper()
	b.await(condition, func() bool {
		pid, _, _ = strings.Cut(strings.Join(b.sessions(condition), " "), " ")
		return pid != ""
	})
	return pid
}

func (b *blocked) ends(pid string) {
	b.Helper()
	b.await("the end of an abandoned session", func() bool { return len(b.sessions("pid = "+pid)) == 0 })
}

// awaitReplica makes commits wait for a replica that does not exist, and returns when a frame waits.
func (b *blocked) awaitReplica() (pid string, done <-chan error) {
	b.sql(`ALTER SYSTEM SET synchronous_standby_names = 'away'`)
	b.sql(`SELECT pg_reload_conf()`)
	done = b.append()
	b.await("a commit that waits", func() bool {
		if len(done) > 0 { // the server had not read its settings yet
			done = b.append()
		}
		return len(b.sessions(forReplica)) > 0
	})
	return b.first(forReplica), done
}

func (b *blocked) awaitNoReplica() {
	b.sql(`ALTER SYSTEM RESET synchronous_standby_names`)
	b.sql(`SELECT pg_reload_conf()`)
}

const forReplica, forLock = `wait_event = 'SyncRep'`, `wait_event_type = 'Lock'`

// The role has no connection to spare, so no retry could log in to end its predecessor.
func TestLockedTableLeavesNoSessions(t *testing.T) {
	b := openBlocked(t, direct)
	b.sql(`ALTER ROLE shop CONNECTION LIMIT 0`)
	b.sql(`BEGIN; LOCK pawl.log`)
	done := b.append()
	b.ends(b.first(forLock))
	b.sql(`ALTER ROLE shop CONNECTION LIMIT -1; COMMIT`)
	b.succeeds(done)
}

// The server does not learn that the connections were closed.
func TestSilentNetworkLeavesNoSessions(t *testing.T) {
	b := openBlocked(t, withoutCloses)
	idle := b.first(`query LIKE 'LISTEN%'`)
	b.sql(`BEGIN; LOCK pawl.log`)
	done := b.append()
	b.ends(b.first(forLock))
	b.ends(idle)
	b.sql(`COMMIT`)
	b.succeeds(done)
}

// The first attempt stays, since its end would show readers a frame that no replica has.
func TestAbsentReplicaLeavesOneSession(t *testing.T) {
	b := openBlocked(t, direct)
	committing, done := b.awaitReplica()
	frames := b.sql(`SELECT count(*) FROM pawl.log`)
	b.ends(b.first(forLock))
	b.first(forLock)
	if waiting := b.first(forReplica); waiting != committing || b.sql(`SELECT count(*) FROM pawl.log`) != frames || len(done) > 0 {
		t.Errorf("the commit of session %s has not waited for the replica", committing)
	}
	b.awaitNoReplica()
	b.succeeds(done)
}

func TestCanceledCommitIsUnanswered(t *testing.T) {
	b := openBlocked(t, direct)
	s, err := b.sys.Shelf(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	pid, done := b.awaitReplica()
	frames := b.sql(`SELECT count(*) FROM pawl.log`)
	b.sql(`SELECT pg_cancel_backend(` + pid + `)`)
	b.await("the second attempt", func() bool {
		return len(done) > 0 || b.sql(`SELECT count(*) FROM pawl.log`) != frames && len(b.sessions(forReplica)) > 0
	})
	if len(done) > 0 {
		t.Errorf("a frame that no replica has is answered with %v", <-done)
		done = b.append()
	}
	for name, write := range map[string]func() error{
		"Take":  func() error { _, err := s.Take(t.Context(), 0); return err },
		"Write": func() error { return s.Write(t.Context(), []shelf.Change{{Name: "/file", ID: "1"}}) },
	} {
		written := make(chan error, 1)
		go func() { written <- write() }()
		b.sql(`SELECT pg_cancel_backend(` + b.first(forReplica+` AND query NOT LIKE 'INSERT%'`) + `)`)
		if err := <-written; !errors.Is(err, shelf.ErrAway) {
			t.Errorf("%s, which no replica has, is answered with %v", name, err)
		}
	}
	b.awaitNoReplica()
	b.succeeds(done)
}
