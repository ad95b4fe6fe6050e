"""Limits of methods and actions."""

import copy
from collections.abc import Callable
from typing import Any, TypeVar

from .._wire.messages import Duration, Message, seconds, text

F = TypeVar("F", bound=Callable[..., Any])


class Limit:
    """Bounds methods and actions over all processes: `bank = Limit("bank", at_once=10)`.

    At most `at_once` run at once, and `rate` begin in any period of `per`, by default a second. The values of the
    label `share` take turns, at most `each` run for one of them, and `rate_each` begin for one in any such period.
    """

    def __init__(
        self, name: str, *, at_once: int | None = None, rate: int | None = None, per: Duration | None = None,
        share: str | None = None, each: int | None = None, rate_each: int | None = None,
    ) -> None:  # fmt: skip
        self.members: Message = {"name": text("the name of a limit", name)}
        for member, n in {"at_once": at_once, "rate": rate, "each": each, "rate_each": rate_each}.items():
            if n is not None:
                if type(n) is not int or not 0 < n < 2**53:
                    raise TypeError(f'{member} of the limit "{name}" must be a positive int; it is {n!r}')
                self.members[member] = n
        if per is not None:
            self.members["per"] = seconds(per)
        if share is not None:
            self.members["share"] = text("a share", share)

    def cost(self, n: int) -> "Limit":
        """Returns the limit for an action whose tries each count n times for the rates, such as its tokens."""
        if type(n) is not int or not 0 <= n < 2**53:
            raise TypeError(f'the cost under the limit "{self.members["name"]}" must be an int that is not negative; it is {n!r}')
        costly = copy.copy(self)
        costly.members = self.members | {"cost": n}
        return costly


def limit_members(limit: object) -> Message:
    if not isinstance(limit, Limit):
        raise TypeError(f"{limit!r} is no limit: write Limit(name, at_once=10)")
    return limit.members


def limited(limit: Limit) -> Callable[[F], F]:
    """Puts a method under a limit: `@limited(bank)`."""
    members = limit_members(limit)
    if "cost" in members:
        raise TypeError("only an action can have a cost: give it to act")

    def mark(method: F) -> F:
        if hasattr(method, "__pawl_limit__"):
            raise TypeError(f"{method.__qualname__} has a limit, and cannot have a second one")
        setattr(method, "__pawl_limit__", members)
        return method

    return mark
