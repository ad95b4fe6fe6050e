package tape_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

// written returns a disk with a claim at place 0, and an entry at each of the places 1 to 5.
func written(t *testing.T) *memtape.Disk {
	d := newDisk()
	l := open(t, d.Open(), tape.Mark{}, small)
	defer l.Close()
	claim(t, l, "first")
	for n := range 5 {
		fill(t, l, n, n+1)
	}
	return d
}

func requireDamage(t *testing.T, d *memtape.Disk, c tape.Config, place int64) {
	t.Helper()
	l, err := tape.Open(t.Context(), d.Open(), tape.Mark{}, c)
	if err == nil {
		l.Close()
	}
	if !errors.Is(err, tape.ErrDamaged) || !strings.Contains(err.Error(), fmt.Sprintf("at place %d", place)) {
		t.Fatalf("damage at %d: %v", place, err)
	}
}

func TestEveryFlippedBitIsDamage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := written(t)
		for _, place := range []int64{0, 3, 5} {
			for bit := range 8 * 52 {
				flip := func(b []byte) []byte { b[bit/8] ^= 1 << (bit % 8); return b }
				d.Damage(place, flip)
				requireDamage(t, d, small, place)
				d.Damage(place, flip)
			}
		}
		open(t, d.Open(), tape.Mark{}, small).Close()
	})
}

func TestOverwrittenFrameIsDamage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, place := range []int64{0, 3} {
			d := written(t)
			d.Damage(place, func(b []byte) []byte { return make([]byte, len(b)) })
			requireDamage(t, d, small, place)
		}
	})
}

func TestDamageIsGivenUpByItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, c := written(t), small
		d.Damage(3, func(b []byte) []byte { return b[:len(b)-1] })
		c.Damaged, c.Random = new(int64(2)), rand.Uint64
		requireDamage(t, d, c, 3)
		c.Damaged = new(int64(3))
		l := open(t, d.Open(), tape.Mark{}, c)
		defer l.Close()
		if !l.Leader().Damaged || l.Last().Seq() != 1 {
			t.Errorf("%+v, the last entry is %v", l.Leader(), l.Last())
		}
		claim(t, l, "second")
		at := fill(t, l, 5, 6)
		open(t, d.Open(), l.MarkOf(at[0]), small).Close()
		requireDamage(t, d, c, 3) // a reader cannot know what the second leader has built on
	})
}

func TestDamageOfAnOldFrameEndsItsRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		l := open(t, d.Open(), tape.Mark{}, tape.Config{CacheBytes: 1})
		defer l.Close()
		claim(t, l, "first")
		first := fill(t, l, 0, 1)
		fill(t, l, 1, 2)
		fill(t, l, 2, 3)
		d.Damage(1, func(b []byte) []byte { return b[:len(b)-1] })
		if _, err := l.Read(first[0]); !errors.Is(err, tape.ErrDamaged) {
			t.Error(err)
		}
	})
}
