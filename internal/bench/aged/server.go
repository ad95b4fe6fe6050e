package main

import (
	"context"
	"fmt"
	"net/url"

	"github.com/jackc/pgx/v5"
)

// server is the PostgreSQL that all sides share. Each side has a database of its own.
type server struct {
	conn *pgx.Conn
	url  url.URL
	pid  int
}

// connect connects to a server on this machine, as a superuser.
func connect(ctx context.Context, address string) (*server, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	s := &server{url: *u}
	if s.conn, err = pgx.Connect(ctx, address); err != nil {
		return nil, err
	}
	if err := s.conn.QueryRow(ctx, `SELECT split_part(pg_read_file('postmaster.pid'), E'\n', 1)::int`).Scan(&s.pid); err != nil {
		_ = s.conn.Close(ctx) // the first error counts
		return nil, fmt.Errorf("find the process of PostgreSQL: %w", err)
	}
	return s, nil
}

// prefix begins the names of the databases that the benchmark creates and replaces.
const prefix = "pawl_bench_"

func (s *server) urlOf(name string) string {
	u := s.url
	u.Path = "/" + prefix + name
	return u.String()
}

func (s *server) exec(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if _, err := s.conn.Exec(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	return nil
}

// empty returns the URL of a new database.
func (s *server) empty(ctx context.Context, name string) (string, error) {
	return s.urlOf(name), s.exec(ctx, `DROP DATABASE IF EXISTS `+prefix+name, `CREATE DATABASE `+prefix+name)
}

// aged returns the URL of a database of an age, which it creates and fills if the server has none.
func (s *server) aged(ctx context.Context, name string, a age, fill func(url string) error) (string, error) {
	var found bool
	const query = `SELECT EXISTS (SELECT FROM pg_database WHERE datname = $1 AND shobj_description(oid, 'pg_database') = $2)`
	if err := s.conn.QueryRow(ctx, query, prefix+name, a.String()).Scan(&found); err != nil || found {
		return s.urlOf(name), err
	}
	address, err := s.empty(ctx, name)
	if err == nil {
		err = fill(address)
	}
	if err != nil {
		return "", fmt.Errorf("fill the database %s: %w", prefix+name, err)
	}
	return address, s.exec(ctx, fmt.Sprintf(`COMMENT ON DATABASE %s IS '%v'`, prefix+name, a), `CHECKPOINT`)
}
