package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// limits holds the changes that operators have made to limits, and passes them on to the permits of this process.
type limits struct {
	overrides map[string]engine.Override // by name
	limiter   *limiter                   // is not recorded; nil until the epoch begins
}

// override applies the op override.
func (ls *limits) override(name string, o engine.Override) {
	if ls.overrides[name] = o; o == (engine.Override{}) {
		delete(ls.overrides, name)
	}
	if ls.limiter != nil {
		ls.limiter.override(name, o)
	}
}

func (ls *limits) replay(b []byte) error {
	name, o, err := record.DecodeOverride(b)
	if err == nil {
		ls.override(name, o)
	}
	return err
}
