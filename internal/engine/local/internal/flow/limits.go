package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
	"github.com/pawl-go/pawl/internal/engine/local/internal/places"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Limits holds the changes that operators have made to limits, and passes them on to the permits of this process.
type Limits struct {
	Overrides map[string]engine.Override // by name
	Limiter   *limiter.Limiter           // is not recorded; nil until the epoch begins
	OpenRuns  *places.Table              // is not recorded; nil until the sweep needs the table
}

// Override applies the op override.
func (ls *Limits) Override(name string, o engine.Override) {
	ls.Overrides[name] = o
	if o == (engine.Override{}) {
		delete(ls.Overrides, name)
	}
	if ls.OpenRuns.FollowLimits(); ls.Limiter != nil {
		ls.Limiter.Override(name, o)
	}
}

func (ls *Limits) replay(b []byte) error {
	name, o, err := record.DecodeOverride(b)
	if err == nil {
		ls.Override(name, o)
	}
	return err
}
