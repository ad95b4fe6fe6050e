package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/queue"
)

// settings are the parameters of the URL and the options of the application.
type settings struct {
	// interrupt ends the engine or its opening. It is nil but on the hosts of OpenReplicated.
	interrupt func(cause error)

	engine.Options
	dir             string // absolute
	durability      queue.Durability
	inMemory        int           // requests, and timers, above which more go to the backlog
	cacheBytes      int64         // is the parameter cache; 0: not given
	checkpointBytes int64         // is the size of the journal between two checkpoints
	checkpointEvery time.Duration // the longest time between two checkpoints; 0: no limit
	unsavedBytes    int64         // is the size of the journal since a checkpoint above which clients are refused; 0: no limit
	cycleBytes      int64         // is the size of a cycle of the journal
	retain          time.Duration // ended invocations are kept for so long,
	retainBytes     int64         // or up to so many bytes of journal
	bytesBoundKeys  bool          // retain_bytes was given: the default removes no brief key before its time
	keys            time.Duration // see keyLife

	forgetIDs time.Duration // after the end of a run, the counter of its id is kept for so long; 0: for ever

	audit time.Duration // how long the audit trail keeps an act

	offers      time.Duration // how long an offer and its key last
	offersBytes int64         // bounds the size of all unused offers

	history      time.Duration // after the journal, ended invocations are kept up to this age,
	historyBytes int64         // or this size
	isEncrypted  bool
	vault        chronicle.Vault // nil: the history is among the files

	copies copies                    // describes the copies of the journal on other hosts
	show   func(*shelf.Fields) error // updates a readable copy of the state; nil: there is none
	shared SharedJournal             // nil: the journal is in dir
	brake  *brake                    // is set with shared, or under a limit of memory

	hasPacks  bool                        // see shelf.Shelf.IsAsSafeAsLog
	shelfRoom func(context.Context) int64 // is set with shared: see shelf.Shelf.Room

	budget      memory.Budget                                           // at the opening
	watchBlocks func(missed func(file string, offset int64, bytes int)) // is set with shared: see shelffs.FS.WatchBlocks

	disk      Disk
	closeWait time.Duration // bounds the closing: a file system may never answer

	skipRecords []string // see nameOfRecord

	traceFile string // absolute; "": none

	inject func(errorfs.Op) error // for tests: injects disk errors into the store
}

// parameters are those that a URL may have, with how each is read.
var parameters = map[string]func(s *settings, v string) error{
	"durability": func(s *settings, v string) error {
		switch v {
		case "process":
			s.durability = queue.Process
		case "disk":
			s.durability = queue.Disk
		case "replicated":
			s.durability, s.copies.on = queue.Disk, true
		default:
			return fmt.Errorf("%q is not one of process, disk, replicated", v)
		}
		return nil
	},
	"cache": func(s *settings, v string) (err error) {
		s.cacheBytes, err = parseBytes(v, 4<<10, 1<<40)
		s.disk.Cache = s.cacheBytes
		return err
	},
	"checkpoint": func(s *settings, v string) (err error) {
		s.checkpointBytes, err = parseBytes(v, 4<<10, 1<<40)
		return err
	},
	"checkpoint_every": func(s *settings, v string) (err error) {
		s.checkpointEvery, err = engine.ParseAge(v)
		return err
	},
	"in_memory": func(s *settings, v string) (err error) {
		if s.inMemory, err = strconv.Atoi(v); err != nil || s.inMemory < 1 || s.inMemory > math.MaxInt32 {
			return fmt.Errorf("%q is not a number from 1 to %d", v, math.MaxInt32)
		}
		return nil
	},
	"cycle": func(s *settings, v string) (err error) {
		s.cycleBytes, err = parseBytes(v, queue.MinCycleBytes, queue.MaxCycleBytes)
		if err == nil && s.cycleBytes%4096 != 0 {
			err = fmt.Errorf("%q is not a multiple of 4KiB", v)
		}
		return err
	},
	"retain": func(s *settings, v string) (err error) {
		s.retain, err = engine.ParseAge(v)
		return err
	},
	"keys": func(s *settings, v string) (err error) {
		s.keys, err = engine.ParseAge(v)
		return err
	},
	"forget_ids": func(s *settings, v string) (err error) {
		if s.forgetIDs, err = engine.ParseAge(v); err == nil && s.forgetIDs <= 0 {
			err = errors.New("the age must be more than 0; without the parameter, ids are never forgotten")
		}
		return err
	},
	"audit": func(s *settings, v string) (err error) {
		if s.audit, err = engine.ParseAge(v); err == nil && s.audit < 24*time.Hour { // 6m is not half a year
			err = fmt.Errorf("%q is less than a day: write the days for which the audit trail keeps operators' commands, such as 180d", v)
		}
		return err
	},
	"offers": func(s *settings, v string) (err error) {
		if s.offers, err = engine.ParseAge(v); err == nil && s.offers <= 0 {
			err = errors.New("the time for which buffered events are kept must be more than 0")
		}
		return err
	},
	"retain_bytes": func(s *settings, v string) (err error) {
		s.bytesBoundKeys = true
		s.retainBytes, err = parseBytes(v, 0, 1<<60)
		return err
	},
	"history": func(s *settings, v string) (err error) {
		s.history, err = engine.ParseAge(v)
		return err
	},
	"offers_bytes": func(s *settings, v string) (err error) {
		s.offersBytes, err = parseBytes(v, 1, 1<<60)
		return err
	},
	"history_bytes": func(s *settings, v string) (err error) {
		s.historyBytes, err = parseBytes(v, 0, 1<<60)
		return err
	},
	"replication": func(s *settings, v string) (err error) {
		if v == "" {
			return errors.New("no file is named")
		}
		s.copies.file, err = filepath.Abs(v)
		return err
	},
	"host":  func(s *settings, v string) error { s.copies.host = v; return nil },
	"queue": func(s *settings, v string) error { s.copies.queue = v; return nil },
	"standby": func(s *settings, v string) error {
		if v != "wait" && v != "refuse" {
			return fmt.Errorf("%q is not one of wait, refuse", v)
		}
		s.copies.standby = v
		return nil
	},
	"skip_records": readSkipRecords,
	"shards": func(s *settings, v string) error {
		if s.Shard.Count = 1; v != "1" {
			return fmt.Errorf("%q is not 1: only PostgreSQL and Kafka have several shards", v)
		}
		return nil
	},
	"trace": func(s *settings, v string) (err error) {
		if v == "" {
			return errors.New("no file is named")
		}
		s.traceFile, err = filepath.Abs(v)
		return err
	},
}

const plainDirectory = "Pawl does not encrypt a data directory, only its backups: use the encryption of the disk"

// warnOfPlainDirectory logs a warning if a key is set, since the key does not encrypt a data directory.
func (s *settings) warnOfPlainDirectory() {
	if s.shared == nil && os.Getenv(encryption.Variable) != "" {
		s.Logger.Warn("local engine: "+encryption.Variable+" is set, and "+plainDirectory, "dir", s.dir)
	}
}

// parseURL reads local:DIR?parameters, and rejects unknown parameters.
func parseURL(u *url.URL, o engine.Options) (*settings, error) {
	budget := budgetOf(o)
	s := &settings{
		budget:          budget,
		Options:         o,
		durability:      queue.Disk,
		inMemory:        10_000,
		checkpointBytes: ownCheckpointFor(budget),
		cycleBytes:      32 << 20, // mapped while written; holds the largest outcome, 16 MiB
		retain:          10 * time.Minute,
		retainBytes:     1 << 30,
		keys:            engine.DefaultKeep,
		audit:           366 * 24 * time.Hour,
		offers:          7 * 24 * time.Hour,
		history:         7 * 24 * time.Hour,
		offersBytes:     1 << 30,
		historyBytes:    1 << 30,
		disk:            osDisk(),
		closeWait:       time.Minute,
	}
	dir := u.Path
	if u.Opaque != "" {
		var err error
		if dir, err = url.PathUnescape(u.Opaque); err != nil {
			return nil, fmt.Errorf("read directory: %w", err)
		}
	}
	switch {
	case dir == "":
		return nil, fmt.Errorf("no directory is named: write local:./data")
	case u.Host != "" || u.User != nil || u.Fragment != "":
		return nil, fmt.Errorf("it names a host, a user or a fragment: write local:./data or local:/var/lib/data")
	}
	q, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, fmt.Errorf("read parameters: %w", err)
	}
	for name, vs := range q {
		read := parameters[name]
		switch {
		case name == encryption.FileParameter:
			return nil, fmt.Errorf("parameter %s: %s", name, plainDirectory)
		case read == nil:
			return nil, fmt.Errorf("unknown parameter %q (there are: %s)", name, parameterNames())
		case len(vs) != 1:
			return nil, fmt.Errorf("parameter %q is given %d times", name, len(vs))
		}
		if err := read(s, vs[0]); err != nil {
			return nil, fmt.Errorf("parameter %q: %w", name, err)
		}
	}
	if s.dir, err = filepath.Abs(dir); err != nil {
		return nil, fmt.Errorf("find directory: %w", err)
	}
	return s, s.validate()
}

func parameterNames() string {
	var names []string
	for n := range parameters {
		names = append(names, n)
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// validate fills the defaults of the options and rejects values out of range.
func (s *settings) validate() error {
	if s.App == "" {
		return fmt.Errorf("no application is named: set Options.App")
	}
	if err := s.copies.validate(); err != nil {
		return err
	}
	if s.Trace != nil && s.traceFile != "" {
		return fmt.Errorf("a trace is asked for twice: by Options.Trace and by the parameter \"trace\"")
	}
	if s.Logger == nil {
		s.Logger = slog.Default()
	}
	s.Logger = wording.Logger(s.Logger)
	if s.Now == nil {
		s.Now = time.Now
	}
	if s.Random == nil {
		s.Random = engine.Random
	}
	for _, l := range []struct {
		name string
		v    *int
		def  int
	}{
		{"Mailbox", &s.Mailbox, 10_000},
		{"Pending", &s.Pending, 1_000_000},
		{"PendingBytes", &s.PendingBytes, standardPendingBytes(s.budget)},
	} {
		if *l.v == 0 {
			*l.v = l.def
		}
		if *l.v < 0 {
			return fmt.Errorf("option %s is %d, want at least 1", l.name, *l.v)
		}
	}
	if s.MissingTimeout == 0 {
		s.MissingTimeout = 2 * time.Minute
	}
	if s.MissingTimeout < 0 {
		return fmt.Errorf("option MissingTimeout is %v, want more than 0", s.MissingTimeout)
	}
	return nil
}

// parseBytes reads a size within bounds.
func parseBytes(v string, least, most int64) (int64, error) {
	n, err := human.Size(v)
	switch {
	case err != nil:
		return 0, err
	case n > most:
		return 0, fmt.Errorf("%q is not a size up to %d bytes: write 64MiB", v, most)
	case n < least:
		return 0, fmt.Errorf("%q is below the least size, %d bytes", v, least)
	}
	return n, nil
}
