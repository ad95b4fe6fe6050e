"""Declarations: what happens to a step when a run is rewound to a point before it."""

import enum
from collections.abc import Sequence

from .._running.misuse import misuse
from .._wire.messages import Message


class Declaration(enum.Enum):
    """Tells Pawl whether a step without an undo may run again: `act_on("lock", take, door, REPEAT_STEP)`.

    Pawl sometimes rewinds a run: an operator redoes it from an earlier step, a parent retries its child, or the run
    continues after a `clean_up`. Pawl cannot know whether a step without an undo should then happen again. So unless
    you declare it, Pawl asks an operator.

    In a method, a step with neither a declaration nor an undo is the point of no return: if the method then fails, it
    may stop and hold its actor. So mark each lookup with READ_STEP.

    Pass a declaration to `act`, `act_on`, `once`, `call`, `tell`, `offer` or `delegate`.
    """

    READ_STEP = "read"
    """The step has no effect, like a query. An operator's redo runs it again; a retry keeps its result."""
    REPEAT_STEP = "repeat"
    """The step is safe to repeat, like taking a lock. If the run is rewound, it runs again with a new key."""
    KEEP_STEP = "keep"
    """The step must not happen twice, like an email or a payout. If the run is rewound, it keeps its result."""
    AT_MOST_ONCE = "at_most_once"
    """For an action whose provider takes no idempotency key, so that a retry could repeat the effect.

    Pawl makes a second attempt only if you raise `NotDone`, or if an operator asks for one. After a crash or a lost
    response, your code gets an error for which `outcome_unknown` is true. If you do not catch that error, the
    invocation is parked until an operator settles the action, that is, records whether it took effect.

    It implies KEEP_STEP. The action needs a timeout, in its own `backoff` or in the default policy.
    """


READ_STEP, REPEAT_STEP, KEEP_STEP = Declaration.READ_STEP, Declaration.REPEAT_STEP, Declaration.KEEP_STEP
AT_MOST_ONCE = Declaration.AT_MOST_ONCE


class Hint(enum.Enum):
    """A declaration of an agent's adapter."""

    READ = "read"
    CALLBACK = "callback"  # no cancellation reaches the step, although it is no clean-up
    TOOL = "tool"


def declared_members(declared: Declaration | Hint | None) -> Message:
    if declared is None:
        return {}
    if declared is AT_MOST_ONCE:
        raise misuse("bad_method", "only an action can be AT_MOST_ONCE: declare this step with KEEP_STEP")
    return {"declared": declared.value}


def declared_members_of_action(what: str, given: Sequence[Declaration | Hint]) -> Message:
    members: Message = {"tool": True} if Hint.TOOL in given else {}
    declared = [d for d in given if d is not Hint.TOOL and not (d is KEEP_STEP and AT_MOST_ONCE in given)]
    if len(declared) > 1:
        raise TypeError(
            f"{what} can have only one of READ_STEP, REPEAT_STEP and KEEP_STEP, and AT_MOST_ONCE counts as KEEP_STEP"
        )
    if AT_MOST_ONCE not in declared:
        return members | declared_members(next(iter(declared), None))
    return members | {"at_most_once": True}
