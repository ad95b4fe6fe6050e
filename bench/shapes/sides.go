package main

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/bench/internal/pages"
	"github.com/pawl-go/pawl/bench/internal/peer"
	"github.com/pawl-go/pawl/bench/internal/shape"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/testkit/servers"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

// roles makes this program Pawl's worker in Go.
func roles() spawn.Roles { return spawn.Roles{"worker": work} }

func work(args []string) error {
	setup, text, err := shape.ReadSetup(args[0])
	if err != nil {
		return err
	}
	ctx, warnings := context.Background(), slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	app, err := pawl.Open(ctx, setup.URL, pawl.Config{App: "main", Logger: warnings})
	if err != nil {
		return err
	}
	defer app.Close()
	pages.Register(app, text, setup.Retention())
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx = app.Context(ctx)
	return shape.Serve(func(id string, s shape.Shape) (int, error) { return pages.Workflow.Start(ctx, id, s).Wait(ctx) })
}

// side is a system that is measured.
type side struct {
	name       string
	isPeer     bool // another system than Pawl
	worker     peer.Program
	parameters string // of its URL
	textFile   string
	newStorage func(context.Context) (*storage, error)
}

// textBytes is the size of the text from which the pages are taken. No compression looks that far back.
const textBytes = 16 << 20

// prepare builds the workers into dir, and returns the selected sides.
func (o *options) prepare(ctx context.Context, dir string) (sides []side, err error) {
	var ours, theirs peer.Program
	switch o.language {
	case "go":
		ours = func(setup string) *exec.Cmd { return spawn.Command(ctx, "worker", setup) }
		if strings.Contains(o.sides, "dbos") {
			theirs, err = peer.Go(ctx, dir, "--shapes")
		}
	case "python":
		ours, theirs, err = peer.Python(ctx, dir, "shape")
	default:
		err = fmt.Errorf("--language %s: must be go or python", o.language)
	}
	if err != nil {
		return nil, err
	}
	// The journal is deleted by whole cycles, so those must be short too.
	textFile, retention := filepath.Join(dir, "text"), fmt.Sprintf("?cycle=8MiB&retain=%v&history=%v", o.keep/6, o.keep)
	for name := range strings.SplitSeq(o.sides, ",") {
		switch name {
		case "pawl":
			sides = append(sides, side{name, false, ours, retention, textFile, newPostgres})
		case "encrypted":
			keyFile := filepath.Join(dir, "key")
			if err := os.WriteFile(keyFile, bytes.Repeat([]byte("5a"), 32), 0o600); err != nil {
				return nil, err
			}
			sides = append(sides, side{name, false, ours, retention + "&encryption_key_file=" + url.QueryEscape(keyFile), textFile, newPostgres})
		case "dbos":
			sides = append(sides, side{name, true, theirs, "", textFile, newPostgres})
		case "embedded":
			sides = append(sides, side{name, false, ours, retention, textFile, newDirectory})
		default:
			return nil, fmt.Errorf("--side %s: must be pawl, encrypted, dbos or embedded", name)
		}
	}
	return sides, os.WriteFile(textFile, []byte(shape.NewText(textBytes)), 0o600)
}

// storage is the empty place for the data of one side.
type storage struct {
	url     string
	servers []int // process ids
	usage   func() (wal, size float64, _ error)
	remove  func()
}

// newPostgres starts a server with the standard settings, so that no side pays for the vacuum or the checkpoint of another.
func newPostgres(ctx context.Context) (*storage, error) {
	p, err := servers.StartPostgres(ctx, "")
	if err != nil {
		return nil, err
	}
	usage := func() (wal, size float64, _ error) {
		conn, err := pgx.Connect(ctx, p.URL())
		if err != nil {
			return 0, 0, err
		}
		defer func() { _ = conn.Close(ctx) }() // no transaction is open
		err = conn.QueryRow(ctx, `SELECT (pg_current_wal_lsn() - '0/0')::float8, pg_database_size(current_database())::float8`).Scan(&wal, &size)
		return wal, size, err
	}
	return &storage{p.URL(), []int{p.PID()}, usage, func() { p.Close() }}, nil
}

// newDirectory returns a directory for the embedded engine. Its size lacks the earlier states, which mostly share the files of the store.
func newDirectory(context.Context) (*storage, error) {
	dir, err := os.MkdirTemp("", "pawl-shapes-data-")
	usage := func() (_, size float64, _ error) {
		err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, _ error) error { // the engine deletes files meanwhile
			if filepath.Base(path) == "state-earlier" {
				return fs.SkipDir
			}
			if info, err := entry.Info(); err == nil {
				size += float64(info.Size())
			}
			return nil
		})
		return 0, size, err
	}
	return &storage{"local:" + dir, nil, usage, func() { _ = os.RemoveAll(dir) }}, err // a temporary directory
}
