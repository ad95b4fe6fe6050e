package leader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// Examine checks the servers that a URL names and the data on them, for pawl doctor. It changes nothing, and
// needs no leader. It returns nil for a URL of another kind of engine.
func Examine(ctx context.Context, u *url.URL, o engine.Options) []engine.Finding {
	if parsers[u.Scheme] == nil {
		return nil
	}
	urls, err := shardURLs(u)
	if err != nil {
		return []engine.Finding{engine.Found("URL", engine.Unsafe, "%v", err)}
	}
	if len(urls) == 1 {
		return examineLog(ctx, u, o)
	}
	var found []engine.Finding
	for i, shard := range urls {
		o.Shard = engine.Shard{Index: i, Count: len(urls)}
		for _, f := range examineLog(ctx, shard, o) {
			f.Check = fmt.Sprintf("shard %d: %s", i, f.Check)
			found = append(found, f)
		}
	}
	return found
}

// examineLog is Examine for one log.
func examineLog(ctx context.Context, u *url.URL, o engine.Options) []engine.Finding {
	s, cfg, err := parse(u, filled(o))
	if err != nil {
		return []engine.Finding{engine.Found("URL", engine.Unsafe, "%v", err)}
	}
	found, err := s.Examine(ctx)
	if err != nil {
		return append(found, engine.Found("servers", engine.Unsafe, "%v", err))
	}
	data, err := examineData(ctx, s, cfg, filled(o))
	if wrong, ok := errors.AsType[*encryption.KeyError](err); ok {
		data = append(data, engine.Found(encryptionCheck, engine.Unsafe, "%v", wrong))
	} else if err != nil {
		data = append(data, engine.Found("log", engine.Unsafe, "%v", err))
	}
	return append(found, data...)
}

// examineData reads state and log as the next leader would.
func examineData(ctx context.Context, sys System, cfg Config, o engine.Options) ([]engine.Finding, error) {
	stored, err := sys.Shelf(ctx)
	if err != nil {
		return nil, err
	}
	s := shelf.Encrypt(stored, cfg.Keys)
	defer s.Close()
	cfg.Log.Damaged = nil                    // the doctor reports damage until the log is past it
	log, unread := openLog(ctx, sys, s, cfg) // first, since the shelf may need the log's wrapping of the data key
	if unread == nil {
		defer log.Close()
	}
	files, err := s.Files(ctx)
	if err != nil {
		return nil, cmp.Or(unread, err)
	}
	state, index, history := local.ShelfSizes(files)
	found := []engine.Finding{
		examineState(ctx, s, state),
		engine.Found("index", engine.Fine, "%.1f MiB for the ended invocations of the log; retain bounds it", mib(index)),
		engine.Found("history", engine.Fine, "%.1f MiB; history and history_bytes bound it", mib(history)),
	}
	if unread != nil {
		return found, unread
	}
	if key := log.DataKey(); key != nil {
		found = append(found, examineKey(cfg.Keys, key))
	}
	k := log.Leader()
	h, _ := decodeHome(k.Home) // there may be none
	found = append(found, engine.ExamineLosses(h.Losses, o.Now()), examineCommits(log.Interval(), max(h.Lease, tape.DefaultLease)))
	if k.Lost > 0 {
		return found, lossError(k, &cfg, o.Shard.Count)
	}
	var bytes int64
	for _, c := range log.Cycles() {
		bytes += c.Bytes
	}
	return append(found, engine.Found("log", engine.Fine, "%.1f MiB; it has every record since the state was saved", mib(bytes))), nil
}

// verifyWait bounds the time for reading the state.
const verifyWait = 20 * time.Second

func examineState(ctx context.Context, s shelf.Shelf, bytes int64) engine.Finding {
	ctx, stop := context.WithTimeout(ctx, verifyWait)
	defer stop()
	switch err := local.VerifyShelf(ctx, s); {
	case errors.Is(err, context.DeadlineExceeded):
		return engine.Found("state", engine.Fine, "%.1f MiB; the part that was read in %v is intact, and pawl backup reads all", mib(bytes), verifyWait)
	case err != nil:
		return engine.Found("state", engine.Warning, "%v", err)
	}
	return engine.Found("state", engine.Fine, "%.1f MiB; its checksums are right", mib(bytes))
}

// examineCommits judges the time between the leader's frames, which is that of a commit when commits are slow.
func examineCommits(interval, lease time.Duration) engine.Finding {
	if interval > lease*3/4 {
		return engine.Found("commit time", engine.Warning, "a commit takes about %v, and callers get no answers when it outlasts the lease of %v: %s", interval, lease, tape.SlowAdvice(interval))
	}
	return engine.Found("commit time", engine.Fine, "within the lease of %v", lease)
}

func mib(bytes int64) float64 { return float64(bytes) / (1 << 20) }
