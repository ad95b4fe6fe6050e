package chronicle

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/queue"
)

const perCycle = 30_000

// filled returns a chronicle of three cycles that last a second each. A record's key is its index.
func filled(t *testing.T) *Chronicle {
	c := Open(vfs.NewMem(), "/history", nil, 1)
	for cycle := uint32(1); cycle <= 3; cycle++ {
		w := NewWriter(cycle, time.Unix(int64(cycle-1), 0), time.Unix(int64(cycle), 0))
		for i := range uint32(perCycle) {
			at := queue.NewIndex(cycle, 2*i)
			w.Mark(Key(at))
			w.Append(at, fmt.Appendf(nil, "%50d", uint64(at)))
		}
		if err := c.Add(t.Context(), w); err != nil {
			t.Fatal(err)
		}
	}
	return Open(c.fs, c.dir, nil, 4)
}

func TestSearchReadsFewBlocks(t *testing.T) {
	c, found, read := filled(t), 0, 0
	for i := range uint32(1000) {
		at := queue.NewIndex(1+i%3, 58*i)
		for records, err := range c.Blocks(t.Context(), Scan{Wants: func(b *Block) bool { return b.MayHave(Key(at)) }}) {
			if read++; err == nil && slices.ContainsFunc(records, func(r Record) bool {
				return r.At == at && string(r.Data) == fmt.Sprintf("%50d", uint64(at))
			}) {
				found++
			}
		}
	}
	if found != 1000 || read > 1025 {
		t.Errorf("found %d of 1000 records in %d blocks", found, read)
	}
}

func TestOldAndUnfinishedCyclesGo(t *testing.T) {
	for _, test := range []struct {
		after, tenths int64
		unfinished    uint32
		want          []uint32
	}{{1, 100, 4, []uint32{2, 3}}, {0, 15, 4, []uint32{3}}, {0, 100, 3, []uint32{1, 2}}} {
		c := filled(t)
		err := Open(c.fs, c.dir, nil, test.unfinished).Trim(t.Context(), time.Unix(test.after, 0), c.Segments()[2].Bytes*test.tenths/10)
		var got []uint32
		for _, s := range Open(c.fs, c.dir, nil, 4).Segments() {
			got = append(got, s.Cycle)
		}
		if err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%+v leaves %v: %v", test, got, err)
		}
	}
}

func TestDamageCostsOneSegment(t *testing.T) {
	c, read, damaged := filled(t), 0, 0
	content, _ := c.receipt(c.Segments()[1])
	content[1000]++
	c.writeFile(c.path(c.Segments()[1]), content)
	for records, err := range c.Blocks(t.Context(), Scan{}) {
		if read += len(records); errors.Is(err, errDamaged) {
			damaged++
		}
	}
	if read != 2*perCycle || damaged != 1 {
		t.Errorf("read %d records, with %d errors", read, damaged)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte("\x01\x02ab"))
	f.Add([]byte("\x81\xa0"))
	f.Fuzz(func(_ *testing.T, b []byte) {
		ParseName(string(b))
		decodeRecords(b)
		table, _ := decodeTable(b)
		for i := range table {
			table[i].MayHave(1)
		}
	})
}

func TestHolesAreJoinedKeptAndTrimmed(t *testing.T) {
	c := filled(t)
	second := func(n uint32) time.Time { return time.Unix(int64(n), 0) }
	skip := func(cycle uint32) error { return c.Skip(cycle, second(cycle-1), second(cycle)) }
	w := NewWriter(6, second(5), second(6))
	w.Append(queue.NewIndex(6, 0), []byte("record"))
	if err := errors.Join(skip(4), skip(5), c.Add(t.Context(), w), skip(7)); err != nil {
		t.Fatal(err)
	}
	want := []Hole{{5, 3, 5}, {7, 6, 7}}
	if c = Open(c.fs, c.dir, nil, 8); !slices.Equal(c.Holes(), want) || !c.Skipped(7) || c.Skipped(8) {
		t.Errorf("the holes are %v, want %v", c.Holes(), want)
	}
	if err := c.Trim(t.Context(), second(0), 0); err != nil || !slices.Equal(c.Holes(), want[1:]) {
		t.Errorf("without segments the holes are %v: %v", c.Holes(), err)
	}
	if err := c.Trim(t.Context(), second(7), 0); err != nil || len(Open(c.fs, c.dir, nil, 8).Holes()) > 0 {
		t.Errorf("a hole has outlasted the history: %v", err)
	}
}
