package program

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

// Half of all servers are encrypted, so a restore may also turn encryption on or off. Each failure comes with a rotation of their keys.

// keyFile is the file with the encryption keys of one log. The keys have numbers, and the newest one is on the first line.
type keyFile struct {
	mu             sync.Mutex
	oldest, newest int
}

func keyText(n int) string { return fmt.Sprintf("%064x\n", n) }

// open returns the keys of one more process.
func (f *keyFile) open() *encryption.Keys {
	return encryption.From("the simulated file", func() (string, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		var text strings.Builder
		for n := f.newest; n >= f.oldest; n-- {
			text.WriteString(keyText(n))
		}
		return text.String(), nil
	})
}

// rotate acts as an operator does. If the first key wraps the data key, it removes the other keys. Otherwise it keeps them. It then adds a new first key.
func (s *servers) rotate(ctx context.Context) {
	if s.keys == nil {
		return
	}
	f, log := s.keys, s.tape.Open()
	defer log.Close()
	f.mu.Lock()
	first := f.newest
	f.mu.Unlock()
	isFirst, _ := tape.UnwrapNewest(ctx, log, encryption.From("the first line", func() (string, error) { return keyText(first), nil })) // the error is that of another key
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.newest++; isFirst {
		f.oldest = max(f.oldest, first)
	}
}

// checkSecrecy looks for the leader's secret in the log and on the shelf. It must be there exactly if the servers are not encrypted.
func (w *world) checkSecrecy(ctx context.Context) error {
	for shard, s := range w.servers {
		stored, err := s.dump(ctx)
		if err != nil {
			return err
		}
		if isShown := bytes.Contains(stored, []byte(`"token":`)); isShown == (s.keys != nil) {
			return fmt.Errorf("the servers of shard %d show the keeper's secret: %t; they are encrypted: %t", shard, isShown, s.keys != nil)
		}
	}
	return nil
}

// dump returns the frames and the files of one moment.
func (s *servers) dump(ctx context.Context) (stored []byte, _ error) {
	log, shelf := s.tape.Clone().Open(), s.shelf.Clone().Open()
	defer log.Close()
	first, _, err := log.Ends(ctx)
	frames, unread := log.Read(ctx, first)
	files, unlisted := shelf.Files(ctx)
	for _, f := range frames {
		stored = append(stored, f.Data...)
	}
	for _, f := range files {
		content, unread := shelf.Read(ctx, f.ID, 0, int(f.Size))
		stored, err = append(stored, content...), errors.Join(err, unread)
	}
	return stored, errors.Join(err, unread, unlisted)
}
