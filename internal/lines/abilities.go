package lines

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// An ability is a part of the protocol that the first releases lack. An unknown op ends a connection,
// and an unknown member is ignored, so each side lists its abilities in its hello (can).
//
// To add one, put its name into Abilities. An SDK calls need(name) of its link before it sends an op
// or a member of that ability. Before the engine sends a new op, it asks link.can; an SDK that
// understands the op has the name in its own hello. A transcript of sdk/conform sees all of Abilities.

// Abilities are those of the engine.
var Abilities = []string{
	"need",
	abilityRetries,
	abilityLimitRuns,
	abilityOverlap,
	abilitySchedules,
	"live",
	abilityCancel,
	"console",
	abilityOffers,
	abilityEvents,
	abilityDecode,
	abilityDelegateUndo,
	abilityOperate,
	abilityRehearse,
	abilityWorkflows,
	abilityReplay,
	abilityAhead,
	abilityDryPass,
	abilityDeclare,
	abilityAgentRuns,
	abilityWaivers,
	abilityRaces,
	abilityFinally,
	abilityProgress,
	abilityUndoneProgress,
	abilityReplies,
	abilityRequests,
	abilityNewRun,
	abilityOwnRuns,
	abilityEdition,
	abilityEndings,
	abilityPatience,
	abilityTries,
	abilityUnknownFields,
	abilityTryToken,
	abilityClearState,
	abilityMachineClock,
}

// can reports whether the application has named an ability in its first hello.
func (l *link) can(ability string) bool { return slices.Contains(l.abilities, ability) }

// need returns an error if the engine lacks an ability. An application sends it while its hello is
// unanswered, so that an older engine ends the connection before it misreads the next line.
func need(ability string) error {
	if slices.Contains(Abilities, ability) {
		return nil
	}
	return errorf(engine.ErrBadPayload, "the ability %q is unknown here: use an engine that is as new as the SDK", ability)
}
