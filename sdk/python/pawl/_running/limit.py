"""Limits of methods and actions."""

import copy
from collections.abc import Callable
from typing import Any, TypeVar

from .._wire.messages import Duration, Message, seconds, text

F = TypeVar("F", bound=Callable[..., Any])


class Limit:
    """A concurrency limit or a rate limit that holds across all workers: `bank = Limit("bank", at_once=10)`.

    Pass it to `act` or `act_on` for an action, to `@limited` for a method, or to `@workflow(limit_runs=...)` for open
    runs. Work over the limit waits; it does not fail.

    - at_once: the most that run at the same time.
    - rate, per: at most `rate` start in any period of length `per`, by default a second.
    - share: the name of a label, such as "tenant" (see `with_label`). The values of that label take turns, so that one
      tenant cannot starve the others.
    - each: the most that run at the same time for one value of that label.
    - rate_each: the most that start in any period for one value of that label.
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
        """Returns this limit with a weight, so that each attempt of an action counts n times against the rates.

        For example, pass `llm.cost(tokens)` to an action to limit tokens per minute instead of requests.
        """
        if type(n) is not int or not 0 <= n < 2**53:
            raise TypeError(f'the cost under the limit "{self.members["name"]}" must be an int that is not negative; it is {n!r}')
        costly = copy.copy(self)
        costly.members = self.members | {"cost": n}
        return costly


def limit_members(limit: object) -> Message:
    if not isinstance(limit, Limit):
        raise TypeError(f"{limit!r} is not a Limit: write Limit(name, at_once=10)")
    return limit.members


def limited(limit: Limit) -> Callable[[F], F]:
    """Applies a `Limit` to a method or a workflow: `@limited(bank)`. Calls over the limit wait for their turn."""
    members = limit_members(limit)
    if "cost" in members:
        raise TypeError(
            "only an action can have a cost: pass limit.cost(n) to act or act_on, and the plain limit to @limited"
        )

    def mark(method: F) -> F:
        if hasattr(method, "__pawl_limit__"):
            raise TypeError(f"{method.__qualname__} has a limit, and cannot have a second one")
        setattr(method, "__pawl_limit__", members)
        return method

    return mark
