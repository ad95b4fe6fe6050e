package lines

import "github.com/pawl-go/pawl/engine"

// abilityEdition has the member edition of a type and of a run, unexpected in an acted, and the op decoded. An application without
// this ability gets no run of edition 2.
const abilityEdition = "edition"

// editionOf returns the dispatch.Type.Edition of a type in a hello.
func (l *link) editionOf(d *Type) (engine.Edition, error) {
	if d.Edition > engine.NewestEdition {
		return 0, errorf(engine.ErrBadMethod, "this engine has the editions 1 to %d, and not %d: use an engine that is as new as the SDK", engine.NewestEdition, d.Edition)
	}
	if l.can(abilityEdition) {
		return max(d.Edition, engine.Edition1), nil
	}
	return d.Edition, nil
}
