//go:build systems

package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// markers has a random text for each kind of value, id, label and error.
type markers map[string]string

func newMarkers() markers {
	m := markers{}
	for kind := range strings.SplitSeq("actor id, input, cell, map key, map value, log entry, result, idempotency key, error, schedule, schedule input, "+
		"run id, run input, label, step, action result, large result, action error, event, subject, run result", ", ") {
		m[kind] = rand.Text()
	}
	return m
}

// in returns the kinds whose markers are in some bytes, or in a frame of Zstandard among them.
func (m markers) in(dump []byte) (kinds []string) {
	unpacker, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	defer unpacker.Close()
	all, magic := bytes.NewBuffer(slices.Clone(dump)), []byte{0x28, 0xb5, 0x2f, 0xfd}
	for rest := dump; bytes.Contains(rest, magic); rest = rest[1:] {
		rest = rest[bytes.Index(rest, magic):]
		unpacker.Reset(bytes.NewReader(rest))
		io.CopyN(all, unpacker, 1<<20) // other bytes follow the frame
	}
	for kind, marker := range m {
		if bytes.Contains(all.Bytes(), []byte(marker)) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// Safe is the actor that stores markers.
type Safe struct {
	m       markers
	text    pawl.Value[string] `pawl:",index"`
	entries pawl.Map[string, string]
	visits  pawl.Log[string]
}

func (s *Safe) Fill(ctx context.Context, _ string) (string, error) {
	s.text.Set(ctx, s.m["cell"])
	s.entries.Set(ctx, s.m["map key"], s.m["map value"])
	s.visits.Append(ctx, s.m["log entry"])
	return s.m["result"], nil
}

func (s *Safe) Refuse(context.Context, pawl.None) (pawl.None, error) {
	return pawl.None{}, errors.New(s.m["error"])
}

const custody pawl.Workflow[string, string] = "custody"

func (m markers) custody(ctx context.Context, _ string) (string, error) {
	_, err := pawl.Act(ctx, m["step"], func(context.Context) (string, error) { return m["action result"], nil })
	_, large := pawl.Act(ctx, "large", func(context.Context) (string, error) { return strings.Repeat(m["large result"], 4000), nil })
	pawl.Act(ctx, "refused", func(context.Context) (int, error) {
		return 0, pawl.HoldsForKey(pawl.Final(errors.New(m["action error"])))
	})
	pawl.Ask[bool](ctx, "approval", m["subject"])
	_, late := pawl.Receive[string](ctx, "signed", pawl.Within(time.Hour))
	return m["run result"], errors.Join(err, large, late)
}

// open starts the application, as the leader if there is none.
func (m markers) open(t *testing.T, url string) (*pawl.App, context.Context) {
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	t.Cleanup(func() { app.Close() })
	pawl.RegisterFunc(app, func(string) *Safe { return &Safe{m: m} })
	pawl.RegisterWorkflow(app, custody, m.custody)
	succeeds(t, app.Start(t.Context()))
	return app, pawl.WithLabel(app.Context(t.Context()), "customer", m["label"])
}

// work uses all markers. It ends the run of the round before, and leaves a run that waits.
func (m markers) work(ctx context.Context, t *testing.T, round int) {
	safe, run := pawl.Actor[*Safe](m["actor id"]), func(round int) string { return fmt.Sprint(m["run id"], round) }
	_, err := pawl.Call(ctx, safe, (*Safe).Fill, m["input"], pawl.Key(fmt.Sprint(m["idempotency key"], round)))
	succeeds(t, err)
	if _, err := pawl.Call(ctx, safe, (*Safe).Refuse, pawl.None{}); err == nil {
		t.Fatal("the safe has not refused")
	}
	succeeds(t, pawl.Schedule(ctx, safe, m["schedule"], (*Safe).Fill, m["schedule input"], pawl.Every(time.Hour)))
	succeeds(t, custody.Start(ctx, run(round), m["run input"]).Err())
	if round > 0 {
		succeeds(t, pawl.Offer(ctx, custody.Ref(run(round-1)), "signed", m["event"]))
		if result, err := custody.Start(ctx, run(round-1), m["run input"]).Wait(ctx); result != m["run result"] {
			t.Fatalf("run %d ends with %q: %v", round-1, result, err)
		}
	}
}

// dumped is a kind of engine: its URL, which ends with ? or &, and a function that returns all that its servers hold, by place.
type dumped struct {
	url  string
	dump func() map[string][]byte
}

var dumpedEngines = map[string]func(*testing.T) dumped{"postgres": dumpedPostgres, "kafka": dumpedKafka}

var (
	copyStatement = regexp.MustCompile(`(?ms)^COPY \w+\.(\w+) .*?^\\\.$`)
	byteaValue    = regexp.MustCompile(`\\\\x[0-9a-f]+`)
)

func dumpedPostgres(t *testing.T) dumped {
	url := rig.Postgres(t, "").URL()
	return dumped{url + "?", func() map[string][]byte {
		places := map[string][]byte{}
		for _, table := range copyStatement.FindAllSubmatch(postgresTool(t, "pg_dump", nil, url), -1) {
			name := "table " + string(table[1])
			places[name] = append(places[name], byteaValue.ReplaceAllFunc(table[0], func(value []byte) []byte {
				b, _ := hex.DecodeString(string(value[3:]))
				return b
			})...)
		}
		return places
	}}
}

func dumpedKafka(t *testing.T) dumped {
	k := newGoldenKafka(t)
	return dumped{k.url(), func() map[string][]byte {
		ctx, c, places := t.Context(), k.client(), map[string][]byte{}
		defer c.Close()
		starts, err := kadm.NewClient(c).ListStartOffsets(ctx)
		succeeds(t, err)
		ends, err := kadm.NewClient(c).ListEndOffsets(ctx)
		succeeds(t, err)
		unread := map[string]int64{}
		ends.Each(func(end kadm.ListedOffset) {
			if end.Offset > starts[end.Topic][0].Offset {
				unread[end.Topic] = end.Offset
				c.AddConsumeTopics(end.Topic)
			}
		})
		for len(unread) > 0 {
			fetches := c.PollFetches(ctx)
			succeeds(t, fetches.Err())
			for _, r := range fetches.Records() {
				if places["topic "+r.Topic] = append(places["topic "+r.Topic], r.Value...); r.Offset+1 >= unread[r.Topic] {
					delete(unread, r.Topic)
				}
			}
		}
		for _, key := range slices.Sorted(slices.Values(k.redis.Keys(ctx, "*").Val())) {
			places["Redis"] = fmt.Append(places["Redis"], key, k.redis.Get(ctx, key).Val(), k.redis.HGetAll(ctx, key).Val())
		}
		return places
	}}
}

// contentOf returns the names and the contents of all files below a directory.
func contentOf(t *testing.T, dir string) (all []byte) {
	succeeds(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		all = slices.Concat(all, []byte(path), b)
		return err
	}))
	return all
}
