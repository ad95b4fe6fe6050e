package flow

import "github.com/pawl-go/pawl/internal/contract/engine"

// Made returns what the next delivery of p says of its earlier attempts.
func (p *Pending) Made() []engine.Made { return p.made() }
