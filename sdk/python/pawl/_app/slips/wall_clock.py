"""Moves the wall clock of a workflow between its replays in an exploration.

That reaches `time.time` and `time.time_ns`. The class `datetime` reads the system's clock, and cannot be changed.
"""

import contextlib
import functools
import sys
import time
from collections import Counter
from collections.abc import Callable, Generator
from weakref import WeakKeyDictionary

from ..._running.context import context
from ..._running.run import Run
from .stacks import Stacks

_STEP_SECONDS = ((24 + 1) * 60 + 1) * 60 + 1  # it changes the day, the hour, the minute and the second


class WallClock:
    def __init__(self, stacks: Stacks) -> None:
        self._stacks = stacks
        self._attempts = Counter[str]()  # by invocation
        self._offsets = WeakKeyDictionary[Run, int]()  # in seconds

    def reset(self) -> None:
        """Begins a scenario, so that its schedule alone determines the offsets."""
        self._attempts.clear()

    def begin(self, run: Run) -> None:
        self._offsets[run] = self._attempts[run.message["inv"]] * _STEP_SECONDS
        self._attempts[run.message["inv"]] += 1

    @contextlib.contextmanager
    def installed(self) -> Generator[None]:
        seconds, nanoseconds = time.time, time.time_ns
        time.__dict__.update(time=self._moved(seconds, 1), time_ns=self._moved(nanoseconds, 10**9))
        try:
            yield
        finally:
            time.__dict__.update(time=seconds, time_ns=nanoseconds)

    def _moved(self, read: Callable[[], float], per_second: int) -> Callable[[], float]:
        """Actions, libraries and Pawl keep the real time."""

        @functools.wraps(read)
        def moved(*_: object) -> float:  # unlike a built-in function, it gets self as the attribute of a class
            here = context.get()
            offset = self._offsets.get(here.run) if here.run and not here.action else None
            if offset and self._stacks.place_of(sys._getframe(), through_libraries=False):  # pyright: ignore[reportPrivateUsage]
                return read() + offset * per_second
            return read()

        return moved
