package tape

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/pawl-go/pawl/internal/engine/tape/core"
)

// ErrDamaged is matched when a frame is not what its leader wrote. Unlike a loss, damage is never accepted by
// default: the frames behind it are intact, and the frame can often be put back.
var ErrDamaged = errors.New("the log is damaged")

func damageAt(place int64) error {
	return fmt.Errorf("%w at place %d (the row of the table log, or the offset in the topic): put that record back from a replica or a backup; "+
		"or stop all processes and start one with damaged=%[2]d, which gives up the work from there on", ErrDamaged, place)
}

// damaged reports whether a record that cannot be decoded was a frame once. The marks of a frame are its first two
// bytes, its version and its checksum; a record of another program does not have two of them.
func damaged(b []byte) bool {
	named := len(b) >= 2 && b[0] == 'p' && b[1] == 'w'
	if len(b) < 7 {
		return false
	}
	return slices.ContainsFunc([]byte{frameVersion, encryptedVersion}, func(version byte) bool {
		sum := crc32.Update(crc32.Checksum([]byte{version}, castagnoli), castagnoli, b[7:])
		versioned, summed := b[6] == version, sum == binary.BigEndian.Uint32(b[2:])
		return named && versioned || summed && (named || versioned)
	})
}

// damage is what a reader knows of records that it could not use.
type damage struct {
	suspect *int64 // the first unreadable or missing place since the last frame that counted
	skipped bool   // the standing tenure has the frame that Config.Damaged names
}

// unreadable handles a record that is no frame. mu is held.
func (l *Log) unreadable(at Frame) error {
	if damaged(at.Data) {
		return l.damagedAt(at.At)
	}
	l.suspect(at.At)
	if !l.warned {
		l.warned = true
		l.cfg.Logger.Warn("the log has a record that is not Pawl's: use the topic or table for nothing else", "place", at.At)
	}
	return nil
}

func (l *Log) suspect(place int64) {
	if l.damage.suspect == nil {
		l.damage.suspect = &place
	}
}

// damagedAt returns the error for a damaged frame, unless an operator has given it up. mu is held.
func (l *Log) damagedAt(place int64) error {
	if l.cfg.Damaged != nil && *l.cfg.Damaged == place {
		l.damage.skipped = true
	}
	if l.damage.skipped {
		return nil
	}
	return damageAt(place)
}

// checkGap is called before a frame is applied. If frames are missing before it, and an unreadable or missing record
// stands in their place, then that record was a frame. mu is held.
func (l *Log) checkGap(h core.Head) error {
	view := l.w.View
	verdict, err := view.Read(h)
	switch {
	case l.damage.suspect != nil && (err != nil || view.Lost > 0 && l.w.Lost == 0):
		return l.damagedAt(*l.damage.suspect)
	case verdict != core.Counts:
		return nil
	case h.Kind == core.Claim && l.damage.skipped && h.Tenure != l.w.Mine():
		return fmt.Errorf("%w at place %d, and another leader continued after it: if that leader is not running, put the record back, or use pawl restore", ErrDamaged, *l.cfg.Damaged)
	}
	l.damage = damage{} // the frames are complete up to this one, or this process has claimed
	return nil
}
