package client

import (
	"context"
	"encoding/json"
	"iter"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// Acts lists at most most acts of the audit trail, the newest first; 0: all. The filter has parameters of GET /v1/audit.
func (c *Client) Acts(ctx context.Context, filter map[string]string, most int) iter.Seq2[audit.Act, error] {
	return pages[audit.Act](ctx, c, "/v1/audit", valuesOf(filter), most, pageSize)
}

// ReportAct records the beginning or the outcome of a change that the caller makes itself, and returns the id of the act.
func (c *Client) ReportAct(ctx context.Context, in v1.DirectAct) (id string, _ error) {
	b, _ := json.Marshal(in) // it has only texts
	_, b, err := c.do(ctx, http.MethodPost, "/v1/audit", nil, nil, b)
	if err != nil {
		return "", err
	}
	var act audit.Act
	err = decode(b, &act)
	return act.ID, err
}
