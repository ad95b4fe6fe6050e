package tape

import (
	"encoding/binary"
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
	"github.com/pawl-go/pawl/queue"
)

func TestFrameOfAnotherVersion(t *testing.T) {
	b := (&frame{Head: core.Head{Kind: core.Claim, Tenure: 1 << 32}}).encode()
	b[6] = encryptedVersion + 1
	if _, err := decodeFrame(b); !errors.Is(err, errFrame) {
		t.Errorf("with a wrong checksum: %v", err)
	}
	binary.BigEndian.PutUint32(b[2:], checksum(b))
	_, err := decodeFrame(b)
	if _, ok := errors.AsType[*VersionError](err); !ok {
		t.Errorf("with the right checksum: %v", err)
	}
}

// FuzzFrames gives a reader two frames with valid checksums. It can read every entry that it accepts.
func FuzzFrames(f *testing.F) {
	const tenure = 1 << 32
	entries := func(number uint64, seq, total, offset uint32, body []byte) []byte {
		head := core.Head{Kind: core.Entries, Tenure: tenure, Number: number}
		return (&frame{Head: head, first: queue.NewIndex(1, seq), total: total, offset: offset, body: body}).encode()
	}
	entry := appendEntry(nil, []byte("an entry"))
	f.Add(entries(1, 0, 0, 0, entry), entries(2, 1, 0, 0, appendEntry(entry, nil)))
	f.Add(entries(1, 0, 9, 0, entry[:4]), entries(2, 0, 9, 4, entry[4:]))
	f.Add(entries(1, 0, 0, 0, entry), (&frame{Head: core.Head{Kind: core.Claim, Tenure: 2 * tenure, Behind: tenure}}).encode())
	f.Fuzz(func(t *testing.T, first, second []byte) {
		l := &Log{cfg: Config{}.filled(), w: core.NewWriter(core.View{Tenure: tenure, Next: 1}, 0)}
		for at, b := range [][]byte{first, second} {
			b = append([]byte(nil), b...)
			if len(b) >= headerSize {
				binary.BigEndian.PutUint32(b[2:], checksum(b))
			}
			if l.take(Frame{At: int64(at), Data: b}) != nil {
				return
			}
		}
		r := l.NewTailer(0)
		for _, c := range l.cycles {
			for range c.Entries {
				if _, _, ok, err := r.step(); !ok || err != nil {
					t.Fatalf("an entry of %+v cannot be read: %v", c, err)
				}
			}
		}
	})
}
