"""Finds the methods that bound their own waits, and so must not rest.

It guesses from the names in the code, so it misses a timer in a function that is no method of the actor.
"""

import functools
import inspect
from collections.abc import Iterator
from types import CodeType

_TIMERS = {"timeout", "timeout_at", "wait_for", "fail_after", "move_on_after"}


def _codes(cls: type, code: CodeType, seen: set[CodeType]) -> Iterator[CodeType]:
    """Yields the code of a function, of the functions in it, and of the methods that they name."""
    if code not in seen:
        seen.add(code)
        yield code
        named = (inspect.getattr_static(cls, name, None) for name in code.co_names)
        for inner in [*code.co_consts, *(f.__code__ for f in named if inspect.isfunction(f))]:
            if isinstance(inner, CodeType):
                yield from _codes(cls, inner, seen)


@functools.cache
def has_timer(cls: type, method: str) -> bool:
    """Reports whether a method names a way to bound its waits. Such a time would begin again after a rest."""
    own = getattr(inspect.unwrap(getattr(cls, method, cls)), "__code__", None)
    return own is not None and any(_TIMERS.intersection(code.co_names) for code in _codes(cls, own, set()))
