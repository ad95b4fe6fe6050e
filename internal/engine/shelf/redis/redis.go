// Package redis keeps a shelf in Redis.
//
// All keys have one hash tag, so they are in one slot, on one primary, and reach its replicas in one stream.
// After a fail-over, a restart or the restore of a backup they are therefore as they were at one earlier moment.
//
//	{pawl.APP}:head       tenure, and the number of its next write
//	{pawl.APP}:names      name of a file: its id
//	{pawl.APP}:file:ID    what is in it
package redis

import (
	"context"
	"crypto/tls"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

//go:embed write.lua
var writeScript string

//go:embed take.lua
var takeScript string

//go:embed files.lua
var filesScript string

var write, take, list = redis.NewScript(writeScript), redis.NewScript(takeScript), redis.NewScript(filesScript)

// Shelf implements shelf.Shelf.
type Shelf struct {
	db     redis.UniversalClient
	prefix string
	tenure string
	n      uint64 // of the next write
}

// Open returns a shelf. It connects when it is first used.
func Open(c Config) (*Shelf, error) {
	db, err := c.client()
	if err != nil {
		return nil, err
	}
	return &Shelf{db: db, prefix: "{" + c.Name + "}:"}, nil
}

func (s *Shelf) head() string  { return s.prefix + "head" }
func (s *Shelf) names() string { return s.prefix + "names" }
func (s *Shelf) files() string { return s.prefix + "file:" }

// Take implements shelf.Shelf.
func (s *Shelf) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	s.tenure, s.n = fmt.Sprintf("%016x", tenure), 0
	if err := take.Run(ctx, s.db, []string{s.head()}, s.tenure).Err(); err != nil {
		return nil, s.failed("take over", err)
	}
	return s.Files(ctx)
}

// Files implements shelf.Shelf.
func (s *Shelf) Files(ctx context.Context) (files []shelf.File, err error) {
	fields, err := list.Run(ctx, s.db, []string{s.names(), s.files()}).StringSlice()
	if err != nil {
		return nil, s.failed("list", err)
	}
	for f := range slices.Chunk(fields, 3) {
		size, _ := strconv.ParseInt(f[2], 10, 64) // the script returns a number
		files = append(files, shelf.File{Name: f[0], ID: f[1], Size: size})
	}
	return files, nil
}

// Read implements shelf.Shelf.
func (s *Shelf) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	p, err := s.db.GetRange(ctx, s.files()+id, off, off+int64(n)-1).Bytes()
	if err != nil {
		return nil, s.failed("read", err)
	}
	return p, nil
}

// Write implements shelf.Shelf.
func (s *Shelf) Write(ctx context.Context, changes []shelf.Change) error {
	return s.write(ctx, changes, "within")
}

// Overdraw implements shelf.Overdrawn: it exceeds maxmemory.
func (s *Shelf) Overdraw(ctx context.Context, changes []shelf.Change) error {
	return s.write(ctx, changes, "beyond")
}

func (s *Shelf) write(ctx context.Context, changes []shelf.Change, limit string) error {
	args := make([]any, 0, 3+3*len(changes))
	args = append(args, s.tenure, strconv.FormatUint(s.n, 10), limit)
	for _, c := range changes {
		switch {
		case c.Data != nil:
			args = append(args, "data", c.ID, c.Data)
		case c.ID == "":
			args = append(args, "unname", c.Name, "")
		case c.Name == "":
			args = append(args, "remove", c.ID, "")
		default:
			args = append(args, "name", c.Name, c.ID)
		}
	}
	if err := write.Run(ctx, s.db, []string{s.head(), s.names(), s.files()}, args...).Err(); err != nil {
		return s.failed("save", err)
	}
	s.n++
	return nil
}

// ShowsFields implements shelf.Shelf.
func (s *Shelf) ShowsFields() bool { return false }

// IsAsSafeAsLog implements shelf.Shelf. Redis may lose its newest writes, while Kafka keeps the log.
func (s *Shelf) IsAsSafeAsLog() bool { return false }

// Close implements shelf.Shelf.
func (s *Shelf) Close() error { return s.db.Close() }

// failed returns the error of a shelf for one of Redis.
func (s *Shelf) failed(verb string, err error) error {
	_, answered := errors.AsType[redis.Error](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, cluster := s.db.(*redis.ClusterClient)
	is := func(prefix string) bool { return hasPrefix(err, prefix) }
	switch {
	case is("TAKEN"):
		err = shelf.ErrTaken
	case is("FELLBACK"):
		err = shelf.ErrFellBack
	case answered && strings.Contains(err.Error(), "OOM "):
		err = fmt.Errorf("%w: raise maxmemory", shelf.ErrFull)
	case is("NOAUTH") || is("WRONGPASS"):
		err = fmt.Errorf("%w; name the password with redis_password_file=FILE or PAWL_REDIS_PASSWORD", err)
	case is("MOVED") && !cluster:
		err = fmt.Errorf("%w; this Redis is a node of a cluster: add addr=HOST:PORT to its URL", err)
	case !answered && !untrusted && !errors.Is(err, redis.ErrClosed), isPassing(err):
		err = fmt.Errorf("%w: %w", shelf.ErrAway, err)
	}
	return fmt.Errorf("%s the state in Redis: %w", verb, err)
}

// hasPrefix reports whether a server has answered with an error of a kind. Redis 6 wraps the error of a command in a script.
func hasPrefix(err error, prefix string) bool {
	_, answered := errors.AsType[redis.Error](err)
	return redis.HasErrorPrefix(err, prefix) || answered && strings.Contains(err.Error(), " -"+prefix+" ")
}

func isPassing(err error) bool {
	return slices.ContainsFunc(passing, func(prefix string) bool { return hasPrefix(err, prefix) })
}

// passing are the errors of a Redis that is starting, failing over, busy, or unable to write to its disk. The client of
// a cluster returns MOVED while the nodes disagree about the primary.
var passing = []string{"MOVED", "LOADING", "READONLY", "CLUSTERDOWN", "TRYAGAIN", "MASTERDOWN", "NOREPLICAS", "BUSY", "MISCONF", "max number of clients"}
