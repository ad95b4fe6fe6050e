//go:build systems

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// This file has the places in which TestDamage harms files.

// smallFiles make a little work fill each kind of file. The small cache keeps no block for long.
const smallFiles = "cycle=64KiB&checkpoint=256KiB&cache=4KiB&retain=1h"

// shortJournal leaves only the last calls in the journal, so that the other data are in the state alone.
const shortJournal = "&retain_bytes=1MiB"

// site is an engine with its files. Their names are those in a data directory.
type site interface {
	// serve starts the engine. If it refuses to start, the URL is empty, and the output says why.
	serve(parameters string) (url, output string)
	stop()
	// clone copies the data of a stopped site.
	clone(t *testing.T) site
	files() map[string][]byte
	// replace changes a file in its place, or removes it if the content is nil.
	replace(name string, content []byte)
	doctor() string
}

// server is one process of pawl serve.
type server struct {
	t *testing.T
	p *spawn.Process
}

func (s *server) start(engine string) (serves bool) {
	p, err := spawn.Start("pawl", nil, "pawl", "serve", "--app", "orders", "--listen", "127.0.0.1:0", "--engine", engine)
	succeeds(s.t, err)
	s.p = p
	s.t.Cleanup(func() {
		if p.KillGroup(); s.t.Failed() {
			s.t.Log(p.Output())
		}
	})
	ctx, stop := context.WithTimeout(s.t.Context(), rig.Patience)
	defer stop()
	_, err = p.Line(ctx, "/ui/")
	succeeds(s.t, ctx.Err())
	return err == nil
}

func (s *server) stop() {
	succeeds(s.t, system.Terminate(s.p.PID()))
	<-s.p.Done()
}

// directory is the files of a data directory.
type directory struct {
	t    *testing.T
	path string
}

// copyTree keeps hard links, by which the earlier states share the files of the state.
func copyTree(t *testing.T, from string) string {
	to := filepath.Join(t.TempDir(), "d")
	succeeds(t, exec.CommandContext(t.Context(), "cp", "-a", from, to).Run())
	return to
}

func (d directory) files() map[string][]byte {
	all := map[string][]byte{}
	succeeds(d.t, fs.WalkDir(os.DirFS(d.path), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			all[name], _ = os.ReadFile(filepath.Join(d.path, name)) // a running engine may have removed it
		}
		return nil
	}))
	return all
}

func (d directory) replace(name string, content []byte) {
	path := filepath.Join(d.path, name)
	if content == nil {
		succeeds(d.t, os.Remove(path))
		return
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	succeeds(d.t, err)
	defer f.Close()
	_, err = f.Write(content)
	succeeds(d.t, err)
	succeeds(d.t, f.Truncate(int64(len(content))))
}

func (d directory) doctor() string {
	out, _ := command(d.t, "doctor", "--data", d.path, "--engine", d.path)
	return out
}

// oneHost is pawl serve on a directory.
type oneHost struct {
	server
	directory
}

func newOneHost(t *testing.T) site { return &oneHost{server{t: t}, directory{t, t.TempDir()}} }

func (h *oneHost) serve(parameters string) (url, output string) {
	if h.start("local:" + h.path + "?durability=process&" + smallFiles + parameters) {
		url = "pawl:" + h.path
	}
	return url, h.p.Output()
}

func (h *oneHost) clone(t *testing.T) site {
	return &oneHost{server{t: t}, directory{t, copyTree(t, h.path)}}
}

// threeHosts has the files of its first host, which is made the leader. Clones have the addresses of the original, so they take turns.
type threeHosts struct {
	*trio
	directory
}

func newThreeHosts(t *testing.T) site {
	h := newTrio(t, "")
	return &threeHosts{h, directory{t, h.data(0)}}
}

func (h *threeHosts) serve(parameters string) (url, output string) {
	for i, addr := range h.addrs {
		h.hosts[i] = rig.Start(h.trio.t, addr, nil, "pawl", "serve", "--app", "orders", "--engine", "local:"+h.data(i)+"?"+smallFiles+parameters, "--hosts", strings.Join(h.addrs, ","), "--host", addr)
	}
	eventually(h.trio.t, func() error {
		select {
		case <-h.hosts[0].Done():
			return nil
		default:
		}
		if why, isNeeded := local.NeededState(h.path); isNeeded {
			return errors.New(why)
		}
		ps, _ := command(h.trio.t, "ps", "-o", "json", "--engine", h.url())
		if leaderIn(ps) == h.addrs[0] {
			return nil
		}
		if leaderIn(ps) != "" && !strings.Contains(ps, `"filling"`) {
			command(h.trio.t, "queue", "replication", "takeover", "journal", "--socket", filepath.Join(h.path, "host.sock"))
		}
		return errors.New("the first host is not the keeper: " + ps)
	})
	return h.url(), ""
}

func (h *threeHosts) stop() { h.trio.stop(1, 2, 0) }

func (h *threeHosts) doctor() string { return h.directory.doctor() }

func (h *threeHosts) replace(name string, content []byte) { h.directory.replace(name, content) }

func (h *threeHosts) clone(t *testing.T) site {
	copied := &trio{t: t, dir: copyTree(t, h.dir), addrs: h.addrs}
	return &threeHosts{copied, directory{t, copied.data(0)}}
}

// onShelf is pawl serve on a database of PostgreSQL.
type onShelf struct {
	server
	cluster, database string
}

var shelvesMade atomic.Int64

func newOnShelf(t *testing.T) site {
	return (&onShelf{cluster: strings.TrimSuffix(rig.Postgres(t, "", "max_connections=300").URL(), "postgres"), database: "template0"}).clone(t)
}

func (s *onShelf) url() string { return s.cluster + s.database + "?" + smallFiles }

func (s *onShelf) query(database, statement string, args ...any) (rows [][]any) {
	conn, err := pgx.Connect(s.t.Context(), s.cluster+database)
	succeeds(s.t, err)
	defer conn.Close(s.t.Context())
	result, _ := conn.Query(s.t.Context(), statement, args...) // CollectRows returns the error
	rows, err = pgx.CollectRows(result, func(r pgx.CollectableRow) ([]any, error) { return r.Values() })
	succeeds(s.t, err)
	return rows
}

func (s *onShelf) serve(parameters string) (url, output string) {
	if s.start(s.url() + parameters) {
		url = s.url() + "&keeper=no"
	}
	return url, s.p.Output()
}

func (s *onShelf) clone(t *testing.T) site {
	c := &onShelf{server{t: t}, s.cluster, fmt.Sprint("shelf", shelvesMade.Add(1))}
	c.query("postgres", "CREATE DATABASE "+c.database+" TEMPLATE "+s.database)
	return c
}

func (s *onShelf) files() map[string][]byte {
	all := map[string][]byte{}
	for _, row := range s.query(s.database, `SELECT name, coalesce(string_agg(data, '' ORDER BY start), '') FROM pawl.files LEFT JOIN pawl.chunks USING (id) GROUP BY name`) {
		all[strings.TrimPrefix(row[0].(string), "/")] = row[1].([]byte)
	}
	return all
}

func (s *onShelf) replace(name string, content []byte) {
	const ofFile = ` WHERE id = (SELECT id FROM pawl.files WHERE name = '/' || $1)`
	if content == nil {
		s.query(s.database, `WITH gone AS (DELETE FROM pawl.chunks`+ofFile+`) DELETE FROM pawl.files`+ofFile, name)
		return
	}
	s.query(s.database, `DELETE FROM pawl.chunks`+ofFile+` AND start >= $2`, name, len(content))
	s.query(s.database, `UPDATE pawl.chunks SET data = substring($2::bytea FROM start::int + 1 FOR octet_length(data))`+ofFile, name, content)
}

func (s *onShelf) doctor() string {
	out, _ := command(s.t, "doctor", "--app", "orders", "--engine", s.url())
	return out
}
