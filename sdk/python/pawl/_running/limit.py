"""Limits of methods and actions."""

from collections.abc import Callable
from typing import Any, TypeVar

from .._wire.messages import Duration, Message, seconds, text

F = TypeVar("F", bound=Callable[..., Any])


class Limit:
    """Bounds methods and actions over all processes: `bank = Limit("bank", at_once=10)`.

    At most `at_once` run at once, and `rate` begin in any period of `per`, by default a second. The values of the
    label `share` take turns, and at most `each` run for one of them.
    """

    def __init__(
        self, name: str, *, at_once: int | None = None, rate: int | None = None, per: Duration | None = None, share: str | None = None, each: int | None = None
    ) -> None:
        self.members: Message = {"name": text("the name of a limit", name)}
        for member, n in {"at_once": at_once, "rate": rate, "each": each}.items():
            if n is not None:
                if type(n) is not int or not 0 < n < 2**53:
                    raise TypeError(f'{member} of the limit "{name}" must be a positive int; it is {n!r}')
                self.members[member] = n
        if per is not None:
            self.members["per"] = seconds(per)
        if share is not None:
            self.members["share"] = text("a share", share)


def limit_members(limit: object) -> Message:
    if not isinstance(limit, Limit):
        raise TypeError(f"{limit!r} is no limit: write Limit(name, at_once=10)")
    return limit.members


def limited(limit: Limit) -> Callable[[F], F]:
    """Puts a method under a limit: `@limited(bank)`."""
    members = limit_members(limit)

    def mark(method: F) -> F:
        if hasattr(method, "__pawl_limit__"):
            raise TypeError(f"{method.__qualname__} has a limit, and cannot have a second one")
        setattr(method, "__pawl_limit__", members)
        return method

    return mark
