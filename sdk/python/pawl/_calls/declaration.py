"""What becomes of a step when a workflow goes back over it."""

import enum
from collections.abc import Sequence

from .._running.edition import Rules
from .._running.misuse import misuse
from .._running.run import Run
from .._wire.messages import Message


class Declaration(enum.Enum):
    """An option of `act`, `act_on`, `once`, `call`, `tell`, `offer` and `delegate` for a step without an undo.

    Write `act_on("lock", take, door, REPEAT_STEP)`.
    It counts in a redo, when a parent retries its child, and when a run goes on after a `clean_up`. Without a declaration
    Pawl cannot know whether the step has to happen again, and asks an operator.
    """

    READ_STEP = "read"
    """The step has no effect, like a query. A redo repeats it. A retry keeps its result."""
    REPEAT_STEP = "repeat"
    """The step is safe to repeat, like a lock or a setting. It runs again with a new key."""
    KEEP_STEP = "keep"
    """The step must not happen twice, like a mail or a payout. It keeps its result."""
    AT_MOST_ONCE = "at_most_once"
    """The partner of this action takes no idempotency key, so only `NotDone` or an operator leads to a second try.

    After a crash or a try without an answer, the code gets an error for which `outcome_unknown` is true. If that error
    escapes, the invocation is parked until an operator settles the action. It implies KEEP_STEP, and needs edition 2 or later.
    """


READ_STEP, REPEAT_STEP, KEEP_STEP = Declaration.READ_STEP, Declaration.REPEAT_STEP, Declaration.KEEP_STEP
AT_MOST_ONCE = Declaration.AT_MOST_ONCE


class Hint(enum.Enum):
    """A declaration of an agent's adapter, which an older engine may ignore."""

    READ = "read"
    CALLBACK = "callback"  # no cancel reaches the step, although it is no clean-up
    TOOL = "tool"


def declared_members(run: Run, declared: Declaration | Hint | None) -> Message:
    if declared is None:
        return {}
    if declared is AT_MOST_ONCE:
        raise misuse("bad_method", "only an action can be AT_MOST_ONCE: declare this step with KEEP_STEP")
    if not isinstance(declared, Hint):
        run.link.need("declare")
    return {"declared": declared.value}


def declared_members_of_action(run: Run, what: str, given: Sequence[Declaration | Hint]) -> Message:
    members: Message = {"tool": True} if Hint.TOOL in given else {}
    declared = [d for d in given if d is not Hint.TOOL and not (d is KEEP_STEP and AT_MOST_ONCE in given)]
    if len(declared) > 1:
        raise TypeError(f"{what} can have one of READ_STEP, REPEAT_STEP and KEEP_STEP, which AT_MOST_ONCE implies")
    if AT_MOST_ONCE not in declared:
        return members | declared_members(run, next(iter(declared), None))
    if not Rules.AT_MOST_ONCE.holds():
        raise misuse("bad_method", f"{what} is AT_MOST_ONCE, which needs edition 2 or later: declare pawl.edition(3)")
    run.link.need("tries")
    return members | {"at_most_once": True}
