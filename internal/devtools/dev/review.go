package dev

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/lines"
)

// Review finds the names that are in use and that the code no longer has. The zero value is
// ready, and safe for concurrent use.
type Review struct {
	mu     sync.Mutex
	before map[string]*lines.Type // of the previous process
}

// Of returns lines for the developer about the types that a process has begun to host. The last
// line names the types.
func (r *Review) Of(ctx context.Context, s engine.Session, types map[string]*lines.Type) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	found, err := lines.Check(ctx, s, types, nil, slog.New(slog.DiscardHandler)) // it logs about values only
	says := found.Misfits
	if err != nil && ctx.Err() == nil {
		says = append(says, fmt.Sprintf("cannot compare the code with the recorded data: %v", err))
	}
	names := slices.Sorted(maps.Keys(types))
	for _, name := range names {
		if r.before[name] == nil {
			continue
		}
		for _, m := range r.before[name].Methods {
			if types[name].Method(m) == "" {
				says = append(says, fmt.Sprintf("other processes can no longer call %s.%s", name, m))
			}
		}
	}
	r.before = types
	return append(says, "hosting "+strings.Join(names, ", "))
}
