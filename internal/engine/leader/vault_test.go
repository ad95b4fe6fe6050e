package leader

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

func TestVaultReadsAcrossFrames(t *testing.T) {
	key, _ := encryption.From("the test", func() (string, error) { return strings.Repeat("1", 64), nil }).NewDataKey()
	t.Run("plain", func(t *testing.T) { readAcrossFrames(t, nil) })
	t.Run("encrypted", func(t *testing.T) { readAcrossFrames(t, key) })
}

func readAcrossFrames(t *testing.T, key *encryption.DataKey) {
	disk, ctx := memtape.NewDisk(), t.Context()
	v := &vault{open: func(context.Context) (tape.Tape, error) { return disk.Open(), nil }, key: func() *encryption.DataKey { return key }}
	defer v.Close()
	content := bytes.Repeat([]byte("history"), vaultFrame/2)
	old, _ := v.Put(ctx, content[1:])
	disk.Write([]byte("of a deposed keeper"))
	receipt, err := v.Put(ctx, content)
	got := make([]byte, 2*vaultFrame)
	if err := errors.Join(err, v.Drop(ctx, old), v.Drop(ctx, old), v.ReadAt(ctx, receipt, got, vaultFrame+3)); err != nil || !bytes.HasPrefix(content[vaultFrame+3:], got) {
		t.Errorf("read %.20q: %v", got, err)
	}
	if v.ReadAt(ctx, old, got, 0) == nil || v.ReadAt(ctx, receipt, got, 3*vaultFrame) == nil {
		t.Error("content was read that is dropped, or beyond the end")
	}
}
