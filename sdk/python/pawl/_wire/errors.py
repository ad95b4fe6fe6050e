import asyncio
from typing import Any, ClassVar, cast

from .messages import Duration, Message, seconds

_classes: dict[str, type["Failure"]] = {}

DOUBT = "_pawl_doubt"  # the attribute of an exception whose action may have happened
PROBLEM = "_pawl_problem"  # the attribute with the recorded error from which an unexpected exception was made
OF_PARKED_RUN = "_pawl_of_parked_run"  # the attribute of the error of a request that a workflow's action may repeat
UNDECLARED = "_pawl_undeclared"  # the attribute of an action's error that parks the invocation if it escapes
UNCONFIRMED = "_pawl_unconfirmed"  # the attribute of the error of an at-most-once action without an answer
KEY_IN_DOUBT = "_pawl_key"  # the attribute with the key of an agent's step that may have happened


class Failure(Exception):
    """An error that callers expect: `class SoldOut(Failure)`.

    Callers in any language catch it by its class, and its attributes travel with it as JSON. The
    code is the name of the class, unless the class sets `code`. Any other exception reaches the
    caller as a Failure with an empty code.

    `holds_for_key = True` marks the class as a provider's answer for an idempotency key, as Stripe's status 402 is. Since
    edition 2 such a refusal reaches its handler also after a crash or a lost answer, where any other becomes an error in
    doubt. Use it only if the provider would have repeated an earlier success under that key.
    """

    code: str = "Failure"
    holds_for_key: ClassVar[bool] = False

    def __init_subclass__(cls) -> None:
        cls.code = cls.__dict__.get("code", cls.__name__)
        _classes[cls.code] = cls


class PawlError(Failure):
    """An error of Pawl itself, with a code such as `no_method`, `deadlock` or `expired`."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


class Expired(PawlError):
    """The PawlError with the code `expired`: a time-out, as of a question without an answer. A cancel is not one."""

    def __init__(self, message: str = "no answer came in time") -> None:
        super().__init__("expired", message)


class RejectedEvents(PawlError):
    """The PawlError `bad_payload` of a batch in which the type has rejected some events. The run has received all events of the batch.

    `accepted` has the other events in their order, and `rejected` the rejected ones as plain JSON.
    """

    def __init__(self, message: str, accepted: list[Any], rejected: list[Any]) -> None:
        super().__init__("bad_payload", message)
        self.accepted, self.rejected = accepted, rejected


del _classes["Expired"], _classes["RejectedEvents"]  # the names are free for the failures of applications


class InDoubt(Exception):
    """The error of an action that may have happened. Unlike a Failure, it allows no fallback."""

    code = ""


class ActionFault(Exception):
    """Ends the code of an action whose outcome only a person can decide. The invocation is parked."""


class Retry(Exception):
    """`raise Retry(cause, after=5)` runs the method or action again. Without a time, the waits grow."""

    def __init__(self, cause: object, after: Duration | None = None) -> None:
        super().__init__(cause)
        self.after = None if after is None else seconds(after)


class NotDone(Retry):
    """`raise NotDone(cause)` in an action says that this whole try has had no effect, as after status 429 or 401.

    The action runs again, also if it is `AT_MOST_ONCE`. The try adds no doubt, so a later Failure reaches its handler, and
    it does not start the `key_life`. The doubt of an earlier try stays. `after`, or else the Retry-After of the cause, only
    lengthens the wait of the policy. Outside of an action it is a Retry.
    """


class RemoteTraceback(Exception):
    """The cause of a Failure that stands for an exception in another method."""


class Mismatch(TypeError):
    """A value does not fit its type. The text begins with the path to it."""

    code = "bad_payload"


def outcome_unknown(e: BaseException) -> bool:
    """Tells whether the action or request that has failed with this exception may still have happened.

    Such an error of an action is no Failure, unless it is a PawlError: catch Exception, and then ask.
    """
    return DOUBT in vars(e) or any(DOUBT in vars(m) or _has_code(m, "outcome_unknown", "fenced") for m in members_of(e))


def is_refusal(e: BaseException) -> bool:
    """Tells whether an action, a call or a run has refused with a Failure, so that the code may try something else.

    It is false for a bug, for an error of Pawl such as a cancel, and if the outcome is unknown. `except Failure` may catch those.
    """
    is_expected = isinstance(e, Failure) and not isinstance(e, PawlError) and PROBLEM not in vars(e) and bool(e.code)
    return is_expected and not outcome_unknown(e)


def _has_code(e: BaseException, *codes: str) -> bool:
    return isinstance(e, PawlError) and e.code in codes


def members_of(e: BaseException) -> list[BaseException]:
    """Returns the exceptions in a group, at any depth. Any other exception is its own only member."""
    if not any(c.__name__ == "BaseExceptionGroup" for c in type(e).__mro__):  # Python 3.10 has only a backport
        return [e]
    return [member for part in getattr(e, "exceptions", ()) for member in members_of(part)]


def meaning_of(e: BaseException) -> BaseException:
    """Returns the exception that a group stands for: a cancel in it, or else a Retry, or else a Failure if it has nothing else.

    Of several Failures, those of Pawl and those in doubt come first. A NotDone beside another exception is only a Retry.
    """
    members = members_of(e)
    ranked = [m for m in members if _has_code(m, "canceled")]
    ranked += [m for m in members if isinstance(m, (asyncio.CancelledError, Retry))]
    if all(isinstance(m, (Failure, InDoubt)) for m in members):
        ranked += sorted(members, key=lambda m: (not isinstance(m, PawlError), not outcome_unknown(m)))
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


def error_of(problem: Message) -> Failure:
    code = problem.get("code", "")
    cls = (Expired if code == "expired" else PawlError) if problem.get("pawl") else _classes.get(code, Failure)
    e = cls.__new__(cls, problem["message"])  # its __init__ may have any parameters
    if isinstance(detail := problem.get("detail"), dict):
        vars(e).update(cast(dict[str, Any], detail))
    vars(e)["code"] = code
    set_doubt(e, problem.get("unknown"))
    if "stack" in problem:
        e.__cause__ = RemoteTraceback(problem["stack"])
    return e
