//go:build systems

package postgres_test

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// A failover may lose a pack and no frame. The next frame would then record a large value that is gone.
func TestNoFrameFollowsALostWriteOfTheShelf(t *testing.T) {
	t.Parallel()
	server := rig.Postgres(t, "")
	sys, ctx := leadertest.System(t, emptyURL(server.Addr())), t.Context()
	log, errOfLog := sys.Tape(ctx)
	files, errOfFiles := sys.Shelf(ctx)
	if err := errors.Join(errOfLog, errOfFiles); err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	defer files.Close()
	appendFrame := func() error {
		done := make(chan error, 1)
		log.Append([]byte("frame"), func(_ int64, err error) { done <- err })
		return <-done
	}
	_, err := files.Take(ctx, 1)
	if err := errors.Join(err, appendFrame(), files.Write(ctx, []shelf.Change{{Name: "/values/1.pack", ID: "1"}, {ID: "1", Data: []byte("chunk")}})); err != nil {
		t.Fatal(err)
	}
	sql := psql(t, server)
	sql(`DO $$ BEGIN EXECUTE format('UPDATE %I.head SET n = n - 1', (SELECT schemaname FROM pg_tables WHERE tablename = 'head')); END $$`)
	sql(`SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()`)
	if err := appendFrame(); !errors.Is(err, shelf.ErrFellBack) {
		t.Errorf("the frame is appended with %v", err)
	}
}
