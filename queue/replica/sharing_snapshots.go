package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
)

// The file of a shared snapshot, with numbers in little endian:
//
//	 0 ┬ CRC32C of all that follows
//	 4 ┼ the mark: number of the epoch (8 bytes), its host (1 byte), index (8 bytes)
//	21 ┴ the snapshot, as package service has encoded it
const snapshotHead = 21

// partBytes is the size of one part of a snapshot between hosts. Entries and heartbeats travel between two parts.
const partBytes = 256 << 10

// offer is a snapshot that another host has.
type offer struct {
	mark core.Mark
	from *conn
}

// fetch is the file of a snapshot on its way to this host.
type fetch struct {
	from *conn
	file []byte
}

func encodeSnapshot(mark core.Mark, snapshot []byte) []byte {
	b := binary.LittleEndian.AppendUint64(make([]byte, 4, snapshotHead+len(snapshot)), mark.Epoch.Number)
	b = append(binary.LittleEndian.AppendUint64(append(b, byte(mark.Epoch.Host)), uint64(mark.Index)), snapshot...)
	binary.LittleEndian.PutUint32(b, crc32.Checksum(b[4:], castagnoli))
	return b
}

func markInHead(b []byte) core.Mark {
	return core.Mark{Epoch: core.Epoch{Number: binary.LittleEndian.Uint64(b[4:]), Host: HostID(b[12])}, Index: queue.Index(binary.LittleEndian.Uint64(b[13:]))}
}

func isWholeSnapshot(b []byte) bool {
	return len(b) >= snapshotHead && binary.LittleEndian.Uint32(b) == crc32.Checksum(b[4:], castagnoli)
}

// snapshotMark returns the mark of a snapshot's file, or false if there is no such snapshot.
func (q *Queue) snapshotMark(file string) (core.Mark, bool) {
	if !strings.HasPrefix(file, snapshotPrefix) || strings.HasSuffix(file, newSuffix) || !sharedFile.MatchString(file) {
		return core.Mark{}, false
	}
	q.host.sharing.files.Lock() // Windows cannot replace a file that is open
	defer q.host.sharing.files.Unlock()
	return q.readMark(file)
}

func (q *Queue) readMark(file string) (core.Mark, bool) {
	f, err := q.dir.Open(file, false)
	if err != nil {
		return core.Mark{}, false
	}
	defer f.Close()
	head := make([]byte, snapshotHead)
	n, _ := f.ReadAt(head, 0)
	return markInHead(head), n == snapshotHead
}

// readSnapshot returns the file of a snapshot, or nil. It removes a damaged file, so that the snapshot is fetched again.
func (q *Queue) readSnapshot(file string) ([]byte, error) {
	q.host.sharing.files.Lock()
	defer q.host.sharing.files.Unlock()
	b, err := readAll(q.dir, file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read %s of replicated queue %s: %w", file, q.cfg.Name, err)
	case !isWholeSnapshot(b):
		q.event(Event{Kind: core.NoticeStorage, Text: "the snapshot " + file + " is damaged, and is removed"})
		return nil, q.dir.Remove(file)
	}
	return b, nil
}

// storeSnapshot writes the file of a snapshot, unless the present one is as late, and offers it to the other hosts.
func (q *Queue) storeSnapshot(file string, b []byte) error {
	mark := markInHead(b)
	q.host.sharing.files.Lock()
	present, exists := q.readMark(file)
	isLater := !exists || present.Compare(mark) < 0
	var err error
	if isLater {
		err = replaceFile(q.dir, file, b)
	}
	q.host.sharing.files.Unlock()
	if err != nil {
		return fmt.Errorf("write %s of replicated queue %s: %w", file, q.cfg.Name, err)
	}
	if isLater {
		for _, c := range q.conns() {
			c.notify(q, notice{Kind: noticeSnapshot, File: file, Mark: mark})
		}
	}
	return nil
}

// sendSnapshot answers a fetch. A single empty part says that the snapshot is gone.
func (q *Queue) sendSnapshot(c *conn, file string) {
	b, _ := q.readSnapshot(file) // the other host asks a third one
	for isLast := false; !isLast && c.awaitRoom(); {
		n := min(len(b), partBytes)
		isLast = n == len(b)
		c.notify(q, notice{Kind: noticePart, File: file, IsLast: isLast, data: b[:n]})
		b = b[n:]
	}
}

// fetchOffers asks for the latest offer of each snapshot whose entry this host has.
func (s *sharing) fetchOffers() {
	for key, f := range s.fetches {
		if f.from.isClosed() {
			delete(s.fetches, key)
		}
	}
	for key, offers := range s.offers {
		if s.fetches[key] != nil {
			continue
		}
		present, exists := key.q.snapshotMark(key.file)
		var best offer
		offers = slices.DeleteFunc(offers, func(o offer) bool {
			done, isFinal := key.q.covered(key.q.inner(), o.mark)
			if o.from.isClosed() || exists && o.mark.Compare(present) <= 0 || isFinal && done != o.mark.Index {
				return true
			}
			if done == o.mark.Index && (best.from == nil || o.mark.Compare(best.mark) > 0) {
				best = o
			}
			return false
		})
		if best.from != nil {
			s.fetches[key] = &fetch{from: best.from}
			best.from.notify(key.q, notice{Kind: noticeFetch, File: key.file})
		}
		if s.offers[key] = slices.DeleteFunc(offers, func(o offer) bool { return o == best }); len(s.offers[key]) == 0 {
			delete(s.offers, key)
		}
	}
}

func (s *sharing) takePart(key shared, c *conn, n notice) {
	f := s.fetches[key]
	if f == nil || f.from != c {
		return
	}
	if f.file = append(f.file, n.data...); !n.IsLast {
		return
	}
	delete(s.fetches, key)
	if !isWholeSnapshot(f.file) {
		return
	}
	mark := markInHead(f.file)
	if done, _ := key.q.covered(key.q.inner(), mark); done != mark.Index {
		return // the other host has sent a later snapshot than it offered, and has offered that one too
	}
	if err := key.q.storeSnapshot(key.file, f.file); err != nil {
		key.q.event(Event{Kind: core.NoticeStorage, Text: "a snapshot is not stored, so retention stays held back", Err: err})
	}
}
