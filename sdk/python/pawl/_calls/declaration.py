"""What becomes of a step when a workflow goes back over it."""

import enum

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


READ_STEP, REPEAT_STEP, KEEP_STEP = Declaration.READ_STEP, Declaration.REPEAT_STEP, Declaration.KEEP_STEP


class Hint(enum.Enum):
    """A declaration of an agent's adapter, which an older engine may ignore."""

    READ = "read"
    CALLBACK = "callback"  # no cancel reaches the step, although it is no clean-up


def declared_members(run: Run, declared: Declaration | Hint | None) -> Message:
    if declared is None:
        return {}
    if not isinstance(declared, Hint):
        run.link.need("declare")
    return {"declared": declared.value}
