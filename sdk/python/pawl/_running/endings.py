"""Describes how an attempt of an action has ended. The engine decides what follows."""

from .._values.network import of_network, retry_after, status_of
from .._values.sqlstate import state_of
from .._wire.errors import OF_PARKED_RUN, Failure, Mismatch, NotDone, PawlError, Retry, members_of
from .._wire.messages import Message
from .backoff import Backoff

STANDS_FOR = "_pawl_stands_for"
"""The attribute of a Failure that records the exception of an agent's step. It has that exception and its description."""

# The codes of dispatch.mistakes. No further attempt mends one.
_MISUSES = (
    *("bad_payload", "too_large", "bad_method", "no_method", "read_only"),
    *("tail_misuse", "not_in_method", "key_reused", "other_group"),
)

# The classes by which Python reports programming errors.
_BUGS = (
    *(TypeError, AttributeError, NameError, LookupError, ArithmeticError),
    *(AssertionError, ImportError, NotImplementedError, RecursionError),
)


def _is_bug(e: BaseException) -> bool:
    """A subclass of ValueError may be the JSONDecodeError for the error page of a server."""
    return any(isinstance(m, _BUGS) or type(m) is ValueError for m in members_of(e))


def kind_of(e: BaseException) -> str:
    if isinstance(e, NotDone):
        return "not_done"
    if isinstance(e, Retry) or OF_PARKED_RUN in vars(e):
        return "retry"
    if of_network(e):
        return "network"
    if isinstance(e, (PawlError, Mismatch)):
        return "misuse" if e.code in _MISUSES else "unknown"
    return "refusal" if isinstance(e, Failure) and e.code else "unknown"  # a bare Failure stands for a callee's bug


def describe(e: Exception, policy: Backoff) -> Message:
    """Returns the field `ending` of an `acted`."""
    answer = e.args[0] if isinstance(e, NotDone) and isinstance(e.args[0], Exception) else e
    facts = {
        "kind": kind_of(e),
        "bug": _is_bug(e) or None,
        "selected": policy.selects(e) or None,
        "after": e.after if isinstance(e, Retry) else None,
        "retry_after": retry_after(answer),
        "sqlstate": state_of(e) or None,
        "status": status_of(answer),
        "for_key": (isinstance(e, Failure) and e.holds_for_key) or None,
    }
    ending = {name: fact for name, fact in facts.items() if fact is not None}
    return with_wait_of_server(ending) if isinstance(e, NotDone) else ending


def with_wait_of_server(ending: Message) -> Message:
    """Returns an ending whose named wait counts as a Retry-After."""
    rest = {name: fact for name, fact in ending.items() if name != "after"}
    return rest | {"retry_after": ending["after"]} if "after" in ending else ending


def is_unexplained(ending: Message) -> bool:
    """Reports whether nothing is known of an exception, so that it belongs in the log."""
    reaches_code = ending.get("rolled_back") or ending.get("framework") or ending.get("place") == "model"
    is_known = reaches_code or "selected" in ending or "retry_after" in ending
    return ending["kind"] == "unknown" and not is_known
