package lines

import (
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/engine"
)

// console returns the waiter for a request that the application has received for its console.
func (l *link) console(m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		if l.cfg.Console == nil {
			return nil, errorf(engine.ErrBadMethod, "this engine has no console")
		}
		answer, err := l.cfg.Console(ctx, m.Value)
		return valued(answer), err
	}
}

// inputSchemas returns [Hosting.Schema] for the types of a hello.
func inputSchemas(types map[string]*Type) func(typ, method string) (in, out map[string]any) {
	return func(typ, method string) (in, out map[string]any) {
		if t := types[typ]; t != nil {
			_ = json.Unmarshal(t.Inputs[method], &in) // the form does without the parts that cannot be read
		}
		return in, nil
	}
}
