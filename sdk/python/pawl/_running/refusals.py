"""Decides what the exception of an action's try means, and as which exception the code gets a recorded error."""

from .._values.network import of_network, retry_after
from .._values.sqlstate import class_of, state_of
from .._wire.errors import OF_PARKED_RUN, PROBLEM, Failure, InDoubt, Mismatch, PawlError, Retry, set_doubt
from .._wire.messages import Message
from .backoff import Backoff
from .edition import Edition

# The codes of dispatch.mistakes. No further try mends one.
_MISUSES = (
    *("bad_payload", "too_large", "bad_method", "no_method", "read_only"),
    *("tail_misuse", "not_in_method", "key_reused", "other_group"),
)


def is_temporary(e: Exception, policy: Backoff | None) -> bool:
    """Reports whether the action is tried again for as long as its policy allows."""
    if isinstance(e, Retry) or OF_PARKED_RUN in vars(e) or of_network(e) or (policy and policy.selects(e)):
        return True
    return Edition.is_strict() and retry_after(e) is not None  # code of edition 1 may catch such an error


def is_unexpected(e: Exception) -> bool:
    """Reports whether an error that is not temporary is neither declared nor a misuse. Edition 2 tries again, and then parks."""
    if isinstance(e, (PawlError, Mismatch)):
        return e.code not in _MISUSES
    if isinstance(e, Failure):
        return not e.code  # it stands for an exception of another method
    return not (state_of(e) and class_of(e) == "final")


def without_doubtful_failure(e: Exception, problem: Message) -> Exception:
    """In edition 2, replaces the Failure for an error whose action may have happened, so that no handler of a refusal gets it."""
    if not (Edition.is_strict() and problem.get("unknown") and isinstance(e, Failure)) or isinstance(e, PawlError):
        return e
    doubtful = InDoubt(problem["message"])
    doubtful.__cause__ = e.__cause__
    vars(doubtful)[PROBLEM] = {name: problem[name] for name in ("message", "stack") if name in problem}
    set_doubt(doubtful, True)
    return doubtful
