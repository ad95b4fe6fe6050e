package control

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/replica"
)

type appendRequest struct {
	Entries [][]byte `json:"entries"`
	limit
}

type appendAnswer struct {
	First queue.Index `json:"first"`
}

// maxAppendBody bounds an append: the largest entry of any queue, in base64.
const maxAppendBody = 350 << 20

var errNoAppends = errors.New("the program that runs this host takes no appends from outside: append in that program, or let it set config.Options.AcceptAppends")

// appendEntries appends a batch, and waits until it counts.
func appendEntries(w http.ResponseWriter, r *http.Request, h *replica.Host) {
	var req appendRequest
	command(w, r, h, &req, maxAppendBody, func(q *replica.Queue) (any, error) {
		ctx, cancel := req.context(r.Context())
		defer cancel()
		first, err := q.AppendBatch(ctx, req.Entries...)
		if err != nil || len(req.Entries) == 0 {
			return appendAnswer{}, err
		}
		last := first + queue.Index(len(req.Entries)-1)
		if err = q.WaitReplicated(ctx, last); err != nil && !errors.Is(err, queue.ErrSetAside) {
			err = &replica.UncertainError{First: first, Last: last, Err: err}
		}
		return appendAnswer{First: first}, err
	})
}

// Append appends a batch at the host, which must be the source, and returns its first index once it counts.
// The host waits no longer than the limit, 0 for none.
func (c *Client) Append(ctx context.Context, name string, entries [][]byte, limit time.Duration) (queue.Index, error) {
	var answer appendAnswer
	err := c.do(ctx, http.MethodPost, "/v1/queues/"+url.PathEscape(name)+"/append", appendRequest{entries, limitOf(limit)}, &answer)
	return answer.First, err
}
