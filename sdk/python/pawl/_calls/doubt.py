"""The tests that tell an error in doubt from a refusal. The engine learns of them."""

from .._running.context import context
from .._wire.errors import PROBLEM, Failure, PawlError, is_in_doubt
from .._wire.sources import steps_of


def outcome_unknown(e: BaseException) -> bool:
    """Returns whether the action or request that raised this exception may still have taken effect.

    For example, a charge timed out, and its attempts are used up. Such an error is not a Failure, so catch Exception.

    If the action has neither an undo nor a mark such as `REPEAT_STEP`, Pawl parks a workflow or a method that continues
    to another effect, until an operator has settled the action. A call of this function tells Pawl that your code
    handles the doubt itself, so the code then continues.
    """
    if is_unknown := is_in_doubt(e):
        note_tested(steps_of(e))
    return is_unknown


def is_refusal(e: BaseException) -> bool:
    """Returns whether an action, a call or a run ended with a declared error, so that a fallback is safe.

    It is true for your own Failures, such as a declined card. It is false for a bug, for an error from Pawl such as a
    cancellation, and if the outcome is unknown. Unlike `except Failure`, it is false for `Expired` too.
    Like `outcome_unknown`, it lets your code continue behind a doubt.
    """
    is_expected = isinstance(e, Failure) and not isinstance(e, PawlError) and PROBLEM not in vars(e) and bool(e.code)
    return not outcome_unknown(e) and is_expected


def note_tested(steps: list[str]) -> None:
    """Lets the calling code continue behind the doubts of some steps."""
    if steps and (run := context.get().run):
        run.link.notify(run, {"op": "tested", "steps": steps})
