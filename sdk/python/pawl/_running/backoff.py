"""Policies for the retries of actions and methods."""

import contextlib
import math
from collections.abc import Callable
from typing import Any, TypeVar

from .._wire.errors import members_of
from .._wire.messages import Duration, Message, seconds

_POLICY = "__pawl_backoff__"  # the attribute of a method

F = TypeVar("F", bound=Callable[..., Any])
Selection = type[Exception] | tuple[type[Exception], ...] | Callable[[Exception], bool]


class Backoff:
    """A retry policy: `backoff(attempts=8, first="1s", timeout="10s")`. `backoff` is another name for this class.

    Pass it to `act` or `act_on` for one action, to `default_policy` as the default for all actions, or to `@retried`
    for a method.

    - attempts: the most attempts. If an action's last attempt ends with a network error, a timeout, a `Retry`, a
      `NotDone` or an error that `on` selects, your code gets the error. After any other exception that is not a
      Failure, Pawl parks the run.
    - first, max: the wait between attempts doubles from `first` to `max`, by default from 100 ms to a minute.
    - timeout: the time limit for one attempt. When it passes, Pawl cancels async code; plain code should poll
      `cancelled()`. The attempt has then failed, whatever it returns. An action's late result counts, though, if
      its code never noticed the timeout. The default for an action is 5 minutes, which double after each expiry. Each
      save of progress restarts that time, and its expiries use no `attempts`. `AT_MOST_ONCE` needs a timeout.
    - progress_timeout: ends an attempt of an action in the same way, if the attempt has not called `save_progress` or
      `commit_progress` for this long.
    - on: further exceptions to retry, as a class, a tuple of classes, or a function that tests the exception.
    - `patient`: retries an action after any exception, until it returns a value or raises a Failure. This is the
      default. Without `max`, the longest wait then grows to a tenth of the time since the trouble started,
      up to 15 minutes. If the provider takes no idempotency key, give the action `AT_MOST_ONCE`.
    - key_life: how long the provider remembers an idempotency key. Default: 23 hours, or unlimited with
      `patient=False`. After that a retry could repeat the effect. So if the action may have taken effect, Pawl parks
      the invocation until an operator records what happened.
    """

    def __init__(
        self, *, attempts: int | None = None, first: Duration | None = None, max: Duration | None = None,
        timeout: Duration | None = None, progress_timeout: Duration | None = None, on: Selection | None = None,
        patient: bool | None = None, key_life: Duration | None = None,
    ) -> None:  # fmt: skip
        self.members: Message = {}
        if attempts is not None:
            if type(attempts) is not int or not 0 < attempts < 2**31:
                raise TypeError(f"attempts of a backoff must be a positive int; it is {attempts!r}")
            self.members["attempts"] = attempts
        if patient is not None:
            if type(patient) is not bool:
                raise TypeError(f"a backoff takes patient=True or patient=False, not {patient!r}")
            self.members["patient"] = patient
        limits = {"timeout": timeout, "progress_timeout": progress_timeout, "key_life": key_life}
        for member, d in ({"first": first, "max": max} | limits).items():
            if d is not None:
                if not 0 < seconds(d) < float("inf"):
                    raise ValueError(f"{member} of a backoff must be positive; it is {d!r}")
                self.members[member] = seconds(d)
        self.progress_timeout: float | None = self.members.get("progress_timeout")
        if not (on is None or callable(on) or type(on) is tuple):
            raise TypeError(
                f"on of a backoff must be a class of exceptions, a tuple of them, or a function; it is {on!r}"
            )
        self._on: Any = on

    def selects(self, e: Exception) -> bool:
        """Returns whether `on` matches this exception, or every exception in an exception group."""
        if self._on is None:
            return False
        members = members_of(e)
        return self._names(e) or (members != [e] and all(map(self._names, members)))

    def _names(self, e: BaseException) -> bool:
        """An error of the function `on` selects nothing."""
        with contextlib.suppress(Exception):
            return isinstance(e, self._on) if isinstance(self._on, (type, tuple)) else bool(self._on(e))  # pyright: ignore[reportUnknownMemberType]
        return False


backoff = Backoff


class _Complete(Backoff):
    """A policy that takes nothing from a default policy."""


def merged(own: Backoff, default: Backoff, inherits_time_limits: bool = True) -> Backoff:
    """Returns a policy with the fields that it leaves to a default.

    A default wait yields to a contradicting own wait.
    """
    if type(own) is _Complete:
        return own
    mine, theirs = own.members, default.members
    yields = {
        "timeout": "progress_timeout" in mine or not inherits_time_limits,
        "progress_timeout": not inherits_time_limits,
        "max": mine.get("first", 0) > theirs.get("max", math.inf),
        "first": theirs.get("first", 0) > mine.get("max", math.inf),
    }
    both = _Complete(on=own._on or default._on)  # pyright: ignore[reportPrivateUsage]
    both.members = {name: value for name, value in theirs.items() if not yields.get(name)} | mine
    both.progress_timeout = both.members.get("progress_timeout")
    return both


def retried(policy: Backoff) -> Callable[[F], F]:
    """Gives a method or a workflow a retry policy: `@retried(backoff(attempts=5, on=Busy))`.

    The policy governs attempts of the whole function. The actions inside it have their own policies.
    """
    if type(policy) is not Backoff:
        raise TypeError(f"{policy!r} is not a retry policy: write @retried(backoff(attempts=5))")
    if policy.progress_timeout:
        raise TypeError("only an action saves progress, so the policy of a method cannot have a progress_timeout")

    def mark(method: F) -> F:
        vars(method)[_POLICY] = policy
        return method

    return mark


def policy_of(function: object) -> Backoff | None:
    return getattr(function, _POLICY, None)
