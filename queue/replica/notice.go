package replica

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/replica/wire"
)

// A notice is a message between hosts that does not belong to the copying of entries. It travels as the answer to a status question
// with the id 0, which no host asks.
type notice struct {
	Kind noticeKind `json:"kind"`
	// File is the name of a position or of a snapshot in the directory of the queue.
	File string `json:"file,omitempty"`
	// Mark is the last entry that the position or the snapshot covers.
	Mark     core.Mark `json:"mark,omitzero"`
	HoldBack bool      `json:"holdBack,omitempty"`
	Basis    basis     `json:"basis,omitzero"`
	ID       uint64    `json:"id,omitempty"`      // pairs a request with its answer
	Problem  string    `json:"problem,omitempty"` // why a switch has failed
	To       HostID    `json:"to,omitempty"`      // of a switch
	IsLast   bool      `json:"isLast,omitempty"`  // of a part
	data     []byte    // of a part
}

// basis is progress.Basis with names that all hosts know.
type basis struct {
	Queue    string    `json:"queue"`
	Mark     core.Mark `json:"mark"`
	Snapshot string    `json:"snapshot,omitempty"` // its file
}

type noticeKind string

// The kinds of notices. A host ignores a kind that it does not know.
const (
	noticeList     noticeKind = "list"     // asks for all positions and snapshots of the queue
	noticeListEnd  noticeKind = "list-end" // follows them
	noticeMove     noticeKind = "move"     // a service has moved a position
	noticeListed   noticeKind = "listed"   // the sender has a position
	noticeReceipt  noticeKind = "receipt"  // the same, as the answer to one of those two
	noticeSnapshot noticeKind = "snapshot" // the sender has a snapshot
	noticeFetch    noticeKind = "fetch"    // asks for that snapshot
	noticePart     noticeKind = "part"     // the next bytes of its file
	noticeSwitch   noticeKind = "switch"   // asks the source to hand the queue over
	noticeSwitched noticeKind = "switched" // answers that request
)

// The prefixes of the files that a service has in the directory of a replicated queue.
const (
	donePrefix     = "pawl.done."     // the position of a service that starts Named
	holdPrefix     = "pawl.hold."     // the position from which a start of any other service needs the entries
	snapshotPrefix = "pawl.snapshot." // the newest snapshot
	apartPrefix    = "pawl.apart."    // see progress.Copy.RunsApart
)

var sharedFile = regexp.MustCompile(`^pawl\.(done|hold|snapshot)\.[A-Za-z0-9._-]{1,50}$`)

// fileOf returns the name of a service's file. A long name is shortened, since the name of a position has at most 64 bytes,
// and no name ends like that of a temporary file.
func fileOf(prefix, service string) string {
	if len(service) > 50 || strings.HasSuffix("."+service, newSuffix) {
		service = fmt.Sprintf("%.41s-%08x", service, crc32.Checksum([]byte(service), castagnoli))
	}
	return prefix + service
}

func (n *notice) encode() []byte {
	b, _ := json.Marshal(n) // numbers and strings always encode
	return append(append(b, '\n'), n.data...)
}

// decodeNotice decodes the report of a status message. The notice shares no memory with b.
func decodeNotice(b []byte) (n notice, err error) {
	head, data, _ := bytes.Cut(b, []byte("\n"))
	if err := json.Unmarshal(head, &n); err != nil {
		return n, fmt.Errorf("read notice: %w: %w", wire.ErrStatus, err)
	}
	for _, file := range []string{n.File, n.Basis.Snapshot} {
		if file != "" && !sharedFile.MatchString(file) {
			return n, fmt.Errorf("read notice: %w: %.80q is no file of a service", wire.ErrStatus, file)
		}
	}
	n.data = bytes.Clone(data)
	return n, nil
}

// notify sends a notice about a queue, if both hosts have that queue. It does not wait.
func (c *conn) notify(q *Queue, n notice) {
	number, isShared := c.numbers[q]
	if !isShared {
		return
	}
	body := (&wire.StatusMessage{Told: true, Report: n.encode()}).AppendTo(nil)
	frame, _ := wire.Append(nil, wire.Frame{Type: wire.Status, Queue: number, Body: body}) // a notice is far below the limit
	c.send(frameOf(frame))
}

// takeNotice hands a notice of the peer on.
func (c *conn) takeNotice(q *Queue, body []byte) error {
	n, err := decodeNotice(body)
	switch {
	case err != nil:
		return err
	case n.Kind == noticeSwitch:
		c.h.owned.Go(func() { q.switchOnRequest(c, n) })
	case n.Kind == noticeSwitched:
		q.takeSwitchAnswer(c, n)
	default:
		c.h.sharing.do(func() { c.h.sharing.take(c, q, n) })
	}
	return nil
}

// conns returns the connections to the other hosts of the queue.
func (q *Queue) conns() (all []*conn) {
	for _, id := range q.cfg.Replica.Hosts {
		if c := q.host.connNow(id); c != nil {
			all = append(all, c)
		}
	}
	return all
}
