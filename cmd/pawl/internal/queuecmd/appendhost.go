package queuecmd

import (
	"bufio"
	"context"

	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/queue"
)

// entryOverhead is the most that an entry adds to the size of a batch, besides its payload (see queue.MaxEntry).
const entryOverhead = 24

// throughHost appends the input to a replicated queue, by way of its running source. Lines that are already
// waiting go in one batch, as long as that fits into a cycle of any size.
func (a *appendFlags) throughHost(ctx context.Context, host *control.Client, name string, count func(queue.Index, []byte)) error {
	in := bufio.NewReader(a.In)
	var batch [][]byte
	size := 0
	send := func() error {
		if len(batch) == 0 {
			return nil
		}
		entries := batch
		batch, size = nil, 0
		first, err := host.Append(ctx, name, entries, a.limit)
		if err != nil {
			return err
		}
		for k, p := range entries {
			count(first+queue.Index(k), p)
		}
		return nil
	}
	err := a.each(in, func(p []byte) error {
		if size+len(p)+entryOverhead > queue.MaxEntry(queue.MinCycleBytes) {
			if err := send(); err != nil {
				return err
			}
		}
		batch, size = append(batch, p), size+len(p)+entryOverhead
		if in.Buffered() > 0 {
			return nil
		}
		return send()
	})
	if sent := send(); sent != nil { // the lines in front of a malformed one
		return sent
	}
	return err
}
