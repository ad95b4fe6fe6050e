package queue

import (
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/queue/memfs"
)

// waysToAppend has each way in which an application adds an entry. Each returns the index of its last entry.
var waysToAppend = map[string]func(q *Queue, p []byte) (Index, error){
	"Append":      (*Queue).Append,
	"AppendParts": func(q *Queue, p []byte) (Index, error) { return q.AppendParts(p[:1], p[1:]) },
	"AppendBatch": func(q *Queue, p []byte) (Index, error) {
		first, err := q.AppendBatch([]byte("first"), p)
		return first + 1, err
	},
	"Commit": func(q *Queue, p []byte) (Index, error) {
		s, err := q.Reserve(len(p))
		if err != nil {
			return 0, err
		}
		copy(s.Bytes(), p)
		return s.Commit()
	},
}

// TestByDefaultAPowerCutLosesNoAppend sets nothing but the disk, and a size of cycles that keeps its copies small.
func TestByDefaultAPowerCutLosesNoAppend(t *testing.T) {
	for name, add := range waysToAppend {
		t.Run(name, func(t *testing.T) {
			fsys := memfs.New()
			q := mustOpen(t, "q", Config{FS: fsys, CycleBytes: 16 << 10, Logger: quiet()})
			var returned []Index
			for cut := range uint64(20) {
				var is [4]Index
				var appenders sync.WaitGroup
				for k := range is {
					appenders.Go(func() {
						var err error
						if is[k], err = add(q, make([]byte, 300)); err != nil {
							t.Error(err)
						}
					})
				}
				appenders.Wait()
				returned = append(returned, is[:]...)
				after := mustOpen(t, "q", Config{FS: fsys.Crash(rand.New(rand.NewPCG(cut, 0))), CycleBytes: 16 << 10, Logger: quiet()})
				for _, i := range returned {
					if _, err := after.Read(i); err != nil {
						t.Errorf("power cut %d: %v", cut, err)
						break
					}
				}
				mustClose(t, after)
			}
		})
	}
}
