package member

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// relay implements [lines.Config.Console].
func (m *Member) relay(ctx context.Context, request []byte) (any, error) {
	var in v1.Relayed
	if err := json.Unmarshal(request, &in); err != nil {
		return nil, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the request for the console: %w", err)}
	}
	return m.API.ServeRelayed(ctx, &in), nil
}
