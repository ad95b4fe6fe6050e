package tape_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

// withKey returns the configuration of one more process, whose key consists of a digit.
func withKey(digit string) tape.Config {
	c := small
	c.Keys, c.Random = encryption.From("the test", func() (string, error) { return strings.Repeat(digit, 64), nil }), rand.Uint64
	return c
}

// encrypted is written with the key 1.
func encrypted(t *testing.T) *memtape.Disk {
	d := newDisk()
	l := open(t, d.Open(), tape.Mark{}, withKey("1"))
	defer l.Close()
	claim(t, l, "first")
	for n := range 5 {
		fill(t, l, n, n+1)
	}
	return d
}

func TestEncryptedEntriesComeBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		d.Twice = func(frame []byte) bool {
			if bytes.Contains(frame, []byte("xxxxxxxx")) || bytes.Contains(frame, []byte("secret home")) {
				t.Errorf("the tape gets %q", frame)
			}
			return false
		}
		leader := open(t, d.Open(), tape.Mark{}, withKey("1"))
		defer leader.Close()
		claim(t, leader, "secret home")
		at := fill(t, leader, 0, 500)
		reader := open(t, d.Open(), tape.Mark{}, withKey("1"))
		defer reader.Close()
		for n, i := range at { // most have left memory
			if got, err := reader.Read(i); !bytes.Equal(got, entry(n)) {
				t.Fatalf("entry %d is %q: %v", n, got, err)
			}
		}
		if home := reader.Leader().Home; string(home) != "secret home" {
			t.Errorf("the home is %q", home)
		}
	})
}

func TestKeysThatDoNotFitAreNoDamage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, attempt := range map[string]struct {
			d *memtape.Disk
			c tape.Config
		}{"no key": {encrypted(t), small}, "a different key": {encrypted(t), withKey("2")}, "not encrypted": {written(t), withKey("1")}} {
			attempt.c.Damaged = new(int64(0))
			_, err := tape.Open(t.Context(), attempt.d.Open(), tape.Mark{}, attempt.c)
			if _, ok := errors.AsType[*encryption.KeyError](err); !ok || !strings.Contains(err.Error(), name) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

func withChecksum(frame []byte) []byte {
	binary.BigEndian.PutUint32(frame[2:], crc32.Checksum(frame[6:], crc32.MakeTable(crc32.Castagnoli)))
	return frame
}

// A forger can renew the checksum. A reader then stops, or passes over a frame that has become void, but takes no altered frame.
func TestNoAlteredFrameCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := encrypted(t)
		var size int
		d.Damage(3, func(b []byte) []byte { size = len(b); return b })
		for at := range size {
			flip := func(b []byte) []byte { b[at] ^= 2; return b }
			damaged, forged := d.Clone(), d.Clone()
			damaged.Damage(3, flip)
			requireDamage(t, damaged, withKey("1"), 3)
			forged.Damage(3, func(b []byte) []byte { return withChecksum(flip(b)) })
			l, err := tape.Open(t.Context(), forged.Open(), tape.Mark{}, withKey("1"))
			if err != nil {
				continue
			}
			if isIntact := at >= 2 && at < 6; (l.Leader().Lost == 0) != isIntact {
				t.Errorf("with byte %d altered, the log has %v entries and %+v", at, l.Last(), l.Leader())
			}
			l.Close()
		}
	})
}

func TestAPlainClaimDoesNotCountInAnEncryptedLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := encrypted(t)
		d.Damage(5, func(b []byte) []byte {
			claim := b[:48]
			claim[6], claim[7] = 1, 1
			copy(claim[24:], claim[8:16]) // behind the standing tenure
			claim[11]++
			clear(claim[16:24])
			return withChecksum(claim)
		})
		requireDamage(t, d, withKey("1"), 5)
	})
}

// Each rival has made a data key of its own.
func TestTheFirstClaimDecidesOnTheDataKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		first, second, plain := open(t, d.Open(), tape.Mark{}, withKey("1")), open(t, d.Open(), tape.Mark{}, withKey("1")), open(t, d.Open(), tape.Mark{}, small)
		defer second.Close()
		defer plain.Close()
		claim(t, first, "first")
		if err := second.Claim(t.Context(), nil); !errors.Is(err, tape.ErrRival) {
			t.Fatal(err)
		}
		if _, ok := errors.AsType[*encryption.KeyError](plain.Claim(t.Context(), nil)); !ok {
			t.Fatal(plain.Err())
		}
		at := fill(t, first, 0, 3)
		first.Close()
		if err := second.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
		claim(t, second, "second")
		at = append(at, fill(t, second, 3, 6)...)
		third := open(t, d.Open(), tape.Mark{}, withKey("1"))
		defer third.Close()
		for n, i := range at {
			if got, err := third.Read(i); !bytes.Equal(got, entry(n)) {
				t.Errorf("entry %d is %q: %v", n, got, err)
			}
		}
	})
}
