package service

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"

	"github.com/pawl-go/pawl/queue"
)

// seenSuffix ends the name of the file with the header of the last snapshot that came from, or went to, the other hosts.
// An operator who removes a snapshot from the directory must not get it back at the next start.
const seenSuffix = ".shared"

// at returns the entry whose state the snapshot has: of the output queue, or else of the only input.
func (sn *snapshot) at() queue.Index {
	if sn.output == 0 && len(sn.positions) > 0 {
		return sn.positions[0].Index
	}
	return sn.output
}

// exchange returns the later of this host's snapshot, which may be nil, and the one of the other hosts. Both places then have it.
func (ss *snapshots) exchange(own *snapshot, fits func(*snapshot) (problem string, err error)) (*snapshot, error) {
	b, err := ss.home.Snapshot(ss.name)
	if err != nil {
		return nil, err
	}
	best, theirs := own, &snapshot{}
	if theirs.decode(b) == nil && (own == nil || theirs.at() > own.at()) {
		isSeen, err := ss.isSeen(b)
		problem, fitErr := fits(theirs)
		if err = errors.Join(err, fitErr); err == nil && !isSeen && problem == "" {
			best = theirs
			_, err = ss.write(theirs, func() error { return nil })
		}
		if err != nil {
			return nil, err
		}
	}
	if best == nil || best == own && own.at() < theirs.at() {
		return best, nil
	}
	return best, ss.share(best)
}

// share gives a snapshot to the other hosts.
func (ss *snapshots) share(sn *snapshot) error {
	b := sn.encode()
	err := ss.home.ShareSnapshot(ss.name, sn.at(), b)
	if err == nil {
		err = ss.inDir(func(d queue.Dir) error {
			return writeFile(d, ss.name+seenSuffix, b[:snapshotHeader], func() error { return nil })
		})
	}
	if err != nil {
		return fmt.Errorf("share the snapshot with the other hosts: %w", err)
	}
	return nil
}

func (ss *snapshots) isSeen(encoded []byte) (isSeen bool, err error) {
	err = ss.inDir(func(d queue.Dir) error {
		header, err := readFile(d, ss.name+seenSuffix)
		if isSeen = bytes.Equal(header, encoded[:snapshotHeader]); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return isSeen, err
}

func (ss *snapshots) inDir(f func(queue.Dir) error) error {
	d, err := ss.cfg.FS.OpenDir(ss.cfg.Dir, true)
	if err != nil {
		return err
	}
	defer d.Close()
	return f(d)
}
