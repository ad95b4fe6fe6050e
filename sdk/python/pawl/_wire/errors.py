import asyncio
import functools
from collections.abc import Callable
from typing import Any, ClassVar, Self, cast

from .messages import Duration, Message, seconds

_classes: dict[str, type["Failure"]] = {}

DOUBT = "_pawl_doubt"  # the attribute of an exception whose action may have happened
PROBLEM = "_pawl_problem"  # the attribute with the recorded error from which an unexpected exception was made
OF_PARKED_RUN = "_pawl_of_parked_run"  # the attribute of the error of a request that a workflow's action may repeat
UNDECLARED = "_pawl_undeclared"  # the attribute of an action's error that parks the invocation if it escapes
UNCONFIRMED = "_pawl_unconfirmed"  # the attribute of the error of an at-most-once action without an answer
KEY_IN_DOUBT = "_pawl_key"  # the attribute with the key of an agent's step that may have happened


class PawlException(Exception):
    """The base class of `Failure`, of `PawlError`, and of the unexpected exception of a method that you have called.

    `code` is empty for such an exception. Catch this class to report any of them, but not to try an alternative.
    """

    code: str = ""


class Unexpected(PawlException):
    """An error without a code: a bug in a callee, or the end of an action's attempts."""


class Failure(PawlException):
    """The base class of declared (non-retryable) errors, which are business outcomes: `class SoldOut(Failure): ...`.

    Raise one in an action to say that the action had no effect; Pawl does not retry it. If a Failure leaves a workflow,
    the run fails, Pawl runs its undos, and the caller gets the error. Pawl treats other exceptions as bugs: it retries
    an action, and parks a run. `except Failure` also catches `Expired` and `RejectedEvents`, but no cancellation,
    no bug of a callee, and no other error of Pawl.

    Callers in any language can catch the error by its class, and its attributes travel with it as JSON. `code` is the
    name of the class, unless the class sets it.

    Set `holds_for_key = True` in the class only if your provider returns the same response whenever it sees the same
    idempotency key, as Stripe does with status 402. Without it, Pawl does not trust a Failure that follows a crash or a
    lost response, because the earlier attempt may have succeeded. Your code then gets an error for which
    `outcome_unknown` is true.
    """

    code: str = "Failure"
    holds_for_key: ClassVar[bool] = False

    def __init_subclass__(cls) -> None:
        cls.code = cls.__dict__.get("code", cls.__name__)
        _classes[cls.code] = cls


class _FormerFailure(Failure):
    def __init_subclass__(cls) -> None:
        """A subclass has no code by which other errors could find it."""


@functools.cache
def _also_failure(cls: type) -> Any:
    return type(cls.__name__, (cls, _FormerFailure), {"__module__": cls.__module__})


class Handlers:
    """Until Pawl 0.10, `except Failure` caught every PawlException. A replay must reach the handler that ran then."""

    caught_all: ClassVar[Callable[..., bool]] = bool  # for the calling code; former_handlers.py sets it

    @staticmethod
    def class_for(error: Any) -> Any:
        return _also_failure(error) if not issubclass(error, Failure) and Handlers.caught_all() else error


class PawlError(PawlException):
    """An error from Pawl itself. `code` says which, such as `canceled`, `parked`, `no_method` or `deadlock`."""

    def __new__(cls, *args: Any, **_: Any) -> Self:
        made: Self = super().__new__(Handlers.class_for(cls), *args)
        return made

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


class Expired(PawlError, Failure):
    """Raised when a wait times out, as when no event reaches `receive(..., within="3d")`. Its code is `expired`.

    A cancellation does not raise it.
    """

    def __init__(self, message: str = "no answer came in time") -> None:
        super().__init__("expired", message)


class RejectedEvents(PawlError, Failure):
    """Raised by `receive_batch` if a validator of the expected type rejects some events. Its code is `bad_payload`.

    The run has consumed the whole batch, so handle the events here: `accepted` has the valid events in order, and
    `rejected` has the others as plain JSON.
    """

    def __init__(self, message: str, accepted: list[Any], rejected: list[Any]) -> None:
        super().__init__("bad_payload", message)
        self.accepted, self.rejected = accepted, rejected


del _classes["_FormerFailure"], _classes["Expired"], _classes["RejectedEvents"]  # the names are free for the failures of applications


class InDoubt(Exception):
    """The error of an action that may have happened. Unlike a Failure, it allows no fallback."""

    code = ""


class ActionFault(Exception):
    """Ends the code of an action whose outcome only a person can decide. The invocation is parked."""


class Retry(Exception):
    """Raise `Retry(cause)` to make Pawl run the current action or method again later.

    `after` sets the delay, as in `Retry("busy", after="5s")`. Without it, the delays grow as the retry policy says.
    """

    def __init__(self, cause: object, after: Duration | None = None) -> None:
        super().__init__(cause)
        self.after = None if after is None else seconds(after)


class NotDone(Retry):
    """Raise `NotDone(cause)` in an action if this whole attempt surely had no effect, as after status 429 or 401.

    Pawl retries the action, even if it is `AT_MOST_ONCE`. Unlike `Retry`, it does not leave the action in doubt. So a
    Failure in a later attempt still reaches your handler, and the clock of `key_life` does not start. If an earlier
    attempt may have taken effect, that doubt remains.

    `after`, or else the Retry-After header of the cause, can only lengthen the policy's delay. Outside of an action,
    NotDone works like Retry.
    """


class RemoteTraceback(Exception):
    """The cause of an error that stands for an exception in another method."""


class Mismatch(TypeError):
    """A value does not fit its type. The text begins with the path to it."""

    code = "bad_payload"


def is_in_doubt(e: BaseException) -> bool:
    """Is `outcome_unknown` for Pawl's own code, whose tests are not those of the application."""
    return DOUBT in vars(e) or any(DOUBT in vars(m) or _has_code(m, "outcome_unknown", "fenced") for m in members_of(e))


def _has_code(e: BaseException, *codes: str) -> bool:
    return isinstance(e, PawlError) and e.code in codes


def members_of(e: BaseException) -> list[BaseException]:
    """Returns the exceptions in a group, at any depth. Any other exception is its own only member."""
    if not isinstance(e, BaseExceptionGroup):
        return [e]
    group = cast(BaseExceptionGroup[BaseException], e)
    return [member for part in group.exceptions for member in members_of(part)]


def meaning_of(e: BaseException) -> BaseException:
    """Returns the exception that a group stands for: a cancellation in it, or else a Retry, or else a Failure if it has
    nothing else.

    Of several Failures, those of Pawl and those in doubt come first. A NotDone beside another exception is only a
    Retry.
    """
    members = members_of(e)
    ranked = [m for m in members if _has_code(m, "canceled")]
    ranked += [m for m in members if isinstance(m, (asyncio.CancelledError, Retry))]
    if all(isinstance(m, (PawlException, InDoubt)) for m in members):
        ranked += sorted(members, key=lambda m: (not isinstance(m, PawlError), not is_in_doubt(m)))
    meant = ranked[0] if ranked else e
    if isinstance(meant, NotDone) and not all(isinstance(m, NotDone) for m in members):
        return Retry(meant, meant.after)
    return meant


def failure_codes() -> list[str]:
    """Returns the codes of the application's subclasses of Failure."""
    own = {code: cls for code, cls in _classes.items() if not cls.__module__.startswith("pawl.")}
    return sorted(code for code, cls in own.items() if not issubclass(cls, PawlError))


def set_doubt(e: BaseException, unknown: object) -> None:
    vars(e).pop(DOUBT, None)
    if unknown:
        vars(e)[DOUBT] = True


def error_of(problem: Message) -> PawlException:
    code = problem.get("code", "")
    cls: Any
    if problem.get("pawl"):
        cls = Expired if code == "expired" else PawlError
    else:
        cls = _classes.get(code, Failure) if code else Handlers.class_for(Unexpected)
    e: PawlException = cls.__new__(cls, problem["message"])  # its __init__ may have any parameters
    if isinstance(detail := problem.get("detail"), dict):
        vars(e).update(cast(dict[str, Any], detail))
    vars(e)["code"] = code
    set_doubt(e, problem.get("unknown"))
    if "stack" in problem:
        e.__cause__ = RemoteTraceback(problem["stack"])
    return e
