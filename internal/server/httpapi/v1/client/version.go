package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// checkServer returns an error if the command line cannot work with the server at base. It leaves other faults, such as a
// missing token, to the request that follows.
func (c *Client) checkServer(ctx context.Context, base string) error {
	if _, isChecked := c.checked.Load(base); isChecked {
		return nil
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/v1/health/live", nil)
	if err != nil {
		return fmt.Errorf("make request: %w", err)
	}
	c.authorize(r)
	resp, err := c.http.Do(r)
	if err != nil {
		if unreachable, is := errors.AsType[*Unreachable](c.lost(ctx, err)); is {
			return unreachable
		}
		return nil
	}
	defer resp.Body.Close()
	var answer struct{ Status string }
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 1<<10)) // a part of an answer does not decode
	switch {
	case resp.Header.Get(v1.HeaderCommandVersion) != "":
		c.checked.Store(base, true)
	case json.Unmarshal(body, &answer) == nil && answer.Status == "live":
		return fmt.Errorf("the server at %s runs an older release of Pawl, with which this command cannot work, and nothing was done: "+
			"use the pawl of that release, or upgrade: back up, stop all processes, and start them with this release", c.engine)
	}
	return nil
}
