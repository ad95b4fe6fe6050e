package main

import (
	"context"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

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
		err = conn.QueryRow(ctx, `SELECT (pg_current_wal_lsn() - '0/0')::float8, sum(pg_database_size(oid))::float8 FROM pg_database WHERE NOT datistemplate`).Scan(&wal, &size)
		return wal, size, err
	}
	return &storage{p.URL(), []int{p.PID()}, usage, func() { p.Close() }}, nil
}

// newKafka starts three brokers and a Redis.
func newKafka(ctx context.Context) (*storage, error) {
	dir, err := newDirectory(ctx)
	if err != nil {
		return nil, err
	}
	k, err := servers.StartKafka(ctx, dir.url, 3)
	if err != nil {
		dir.remove()
		return nil, err
	}
	r, err := servers.StartRedis(ctx, dir.url)
	if err != nil {
		k.Close()
		dir.remove()
		return nil, err
	}
	engine := "kafka://" + k.Brokers() + "?redis=" + url.QueryEscape(r.URL())
	return &storage{engine, append(k.PIDs(), r.PID()), dir.usage, func() { k.Close(); r.Kill(); dir.remove() }}, nil
}

// newDirectory returns a directory, whose url is its path. The size lacks the earlier states, which mostly share the files of the store.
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
	return &storage{dir, nil, usage, func() { _ = os.RemoveAll(dir) }}, err // a temporary directory
}
