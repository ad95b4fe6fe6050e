package v1

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// door bounds the memory of the bodies that pass a handler. A body below large.From passes freely, since its connection costs about
// as much. Any other waits in a lane, in the order of arrival, so a long transfer delays only its like.
type door struct {
	bodies  lane // requests that are in memory as a whole
	values  lane // such responses
	streams lane // the values above large.Inspected, in both directions
	pages   lane // long lists
}

func newDoor() *door { return &door{newLane(12), newLane(24), newLane(8), newLane(8)} }

// lane has a part of the heap. Its semaphore counts fractions of that part, since the budget changes when engines open and close.
type lane struct {
	*semaphore.Weighted
	part int64
}

const wholeLane = 1 << 30

func newLane(part int64) lane { return lane{semaphore.NewWeighted(wholeLane), part} }

// heap is the heap that the budget allows. Without a limit it is that for which a page has 64 MiB.
func heap() int64 { return min(max(memory.Current().Heap(), 16<<20), 2<<30) }

// weight lets a body that exceeds the lane pass alone.
func (l lane) weight(bytes int) int64 { return min(wholeLane, int64(bytes)*wholeLane/(heap()/l.part)) }

// A client that has a share must send or take each paceBytes in time.
const (
	paceBytes     = 256 << 10
	sendPatience  = 10 * time.Second
	fetchPatience = 30 * time.Second
)

// passage is the way of one request through the door. It takes the place of the request's body, and its errors are problems.
type passage struct {
	io.ReadCloser
	*door
	w       http.ResponseWriter
	r       *http.Request
	payload int // is Config.PayloadLimit
	most    int // bounds a body that is no value

	lane   lane
	weight int64 // of its share; 0 for none

	limit, read int
	tooLarge    func(size string) error
	isPaced     bool
	renewAt     int // is the value of read from which the client has new time

	kept   []byte            // is the body if it was read in advance
	lifted map[string][]byte // has the large members of that body, by the texts in their places
}

// pass gives a request its passage, which the caller must leave. A value has at most payload bytes.
func (d *door) pass(w http.ResponseWriter, r *http.Request, payload int) *passage {
	p := &passage{ReadCloser: r.Body, door: d, w: w, r: r, payload: payload, most: min(payload, large.Inspected) + bodySlack}
	r.Body = p
	return p
}

func passageOf(r *http.Request) *passage { return r.Body.(*passage) }

// enter waits for a share of a lane. It leaves first, so no request waits while it has one.
func (p *passage) enter(l lane, bytes int) error {
	if p.tryEnter(l, bytes) {
		return nil
	}
	patient(p.w) // the wait is not the client's fault
	weight := l.weight(bytes)
	if err := l.Acquire(p.r.Context(), weight); err != nil {
		return unchanged("it has ended while it waited for memory")
	}
	p.lane, p.weight = l, weight
	return nil
}

func (p *passage) tryEnter(l lane, bytes int) bool {
	p.leave()
	weight := l.weight(bytes)
	if !l.TryAcquire(weight) {
		return false
	}
	p.lane, p.weight = l, weight
	return true
}

// leave gives up the share, and the body for which it was taken.
func (p *passage) leave() {
	if p.weight > 0 {
		p.lane.Release(p.weight)
	}
	p.weight, p.kept = 0, nil
}

// Read reads the body within its limit and its time.
func (p *passage) Read(b []byte) (int, error) {
	if p.isPaced && p.read >= p.renewAt {
		p.renewAt = p.read + paceBytes
		_ = http.NewResponseController(p.w).SetReadDeadline(time.Now().Add(sendPatience)) // a recorder has none
	}
	n, err := p.ReadCloser.Read(b)
	switch p.read += n; {
	case p.read > p.limit:
		return 0, p.refuse(p.tooLarge(fmt.Sprint("larger than ", p.limit)))
	case errors.Is(err, io.EOF) && p.isPaced:
		p.isPaced = false
		patient(p.w)
	case err != nil && !errors.Is(err, io.EOF):
		return n, p.refuse(p.brokenOff(err))
	}
	return n, err
}

// refuse keeps the server from reading the rest of a body before it responds.
func (p *passage) refuse(why error) error {
	if p.r.ProtoMajor == 1 {
		p.w.Header().Set("Connection", "close")
	}
	return why
}

// brokenOff blames the client for a body that does not arrive, or not in time.
func (p *passage) brokenOff(err error) error {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return problem(CodeBadRequest, "the body broke off after %d bytes: %s", p.read, err)
	}
	rule := fmt.Sprint("a request may take ", web.ReadTimeout)
	if p.isPaced {
		rule = fmt.Sprintf("each %d KiB of a large body may take %v", paceBytes>>10, sendPatience)
	}
	late := problem(CodeBadRequest, "the request did not arrive in time, only %d bytes of its body; %s", p.read, rule)
	late.Status = http.StatusRequestTimeout
	return late
}

// paced is a response that its client must take in time. It does not pass on the bytes beyond left.
type paced struct {
	w        http.ResponseWriter
	left     int
	hasBegun bool
}

func (p *paced) Write(b []byte) (int, error) {
	control := http.NewResponseController(p.w)
	defer control.SetWriteDeadline(time.Time{}) //nolint:errcheck // a recorder has none
	for rest := b[:min(len(b), p.left)]; len(rest) > 0; {
		piece := rest[:min(len(rest), paceBytes)]
		_ = control.SetWriteDeadline(time.Now().Add(fetchPatience))
		if p.hasBegun = true; !isWritten(p.w, piece) {
			return 0, errNotRead
		}
		rest, p.left = rest[len(piece):], p.left-len(piece)
	}
	return len(b), nil
}

func isWritten(w io.Writer, b []byte) bool {
	_, err := w.Write(b)
	return err == nil
}

// send writes the body of a response. It fails only if the client has gone.
func send(w http.ResponseWriter, body []byte) {
	if len(body) < large.From {
		_, _ = w.Write(body)
		return
	}
	_, _ = (&paced{w: w, left: len(body)}).Write(body)
}

// pageRoom counts the bytes of a list while it is made.
type pageRoom struct {
	r          *http.Request
	size, most int
}

func newPageRoom(r *http.Request) *pageRoom { return &pageRoom{r: r, most: int(heap() / 32)} }

// take waits at the door when the list becomes long. The share is for the items, their document, and the copy that documents keeps.
func (x *pageRoom) take(bytes int) error {
	const free, copies = 256 << 10, 4
	if x.size += bytes; x.size <= free || x.size-bytes > free {
		return nil
	}
	p := passageOf(x.r)
	return p.enter(p.pages, min(copies*x.most, 64<<20)) // without a limit, four at a time
}

func (x *pageRoom) isFull() bool { return x.size > x.most }
