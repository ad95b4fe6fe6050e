"""Lets a replay skip the wait for a timer that has expired in an earlier attempt, such as that of asyncio.timeout."""

import asyncio
import contextvars
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(eq=False)
class Timer:
    """A pending timer of a workflow's code."""

    handle: asyncio.TimerHandle
    fire: Callable[[], None]
    context: contextvars.Context
    due: float  # on the clock of the loop, plus the time that the attempt had skipped when the timer was set
    may_skip: bool


class Timers:
    """The timers of an attempt fire in the same order, whether or not time is skipped."""

    def __init__(self) -> None:
        self._skipped = 0.0  # in seconds
        self._firing = False

    def timer(
        self, handle: asyncio.TimerHandle, fire: Callable[[], None], context: contextvars.Context | None, when: float
    ) -> Timer:
        """A library that finds its timer early, such as anyio, sets it again. The replay then has to wait for that timer."""
        return Timer(handle, fire, context or contextvars.copy_context(), when + self._skipped, not self._firing)

    def skip(self, loop: asyncio.AbstractEventLoop, wakers: Mapping[Any, Callable[[], bool]]) -> None:
        """Fires the next timer now, unless a job of a pool may wake the code first."""
        pending = [waker for waker, is_over in wakers.items() if not is_over()]
        if not pending or not all(isinstance(waker, Timer) for waker in pending):
            return
        first: Timer = min(pending, key=lambda timer: timer.due)
        if not first.may_skip:
            return
        self._skipped = max(self._skipped, first.due - loop.time())
        first.handle.cancel()
        self._firing = True
        try:
            first.context.copy().run(first.fire)
        finally:
            self._firing = False
