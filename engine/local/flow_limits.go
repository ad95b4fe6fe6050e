package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// override applies the op override.
func (f *flow) override(name string, o engine.Override) {
	if f.overrides[name] = o; o == (engine.Override{}) {
		delete(f.overrides, name)
	}
	if f.limiter != nil {
		f.limiter.override(name, o)
	}
}

func (f *flow) replayOverride(b []byte) error {
	name, o, err := record.DecodeOverride(b)
	if err == nil {
		f.override(name, o)
	}
	return err
}
