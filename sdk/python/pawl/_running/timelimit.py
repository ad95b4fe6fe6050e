"""Enforces the `timeout` and the `progress_timeout` of a policy, or the default timeout, on one attempt of an action."""

import asyncio
import math
import time
from collections.abc import Callable

from .._wire.errors import Retry
from .backoff import Backoff
from .context import Try


class TimeLimit:
    """Keeps `Try.deadline` at the earlier of the two limits."""

    def __init__(self, timeout: float, progress_timeout: float, own: Try) -> None:
        self._timeout, self._progress_timeout, self._own = timeout, progress_timeout, own
        self._latest = time.monotonic() + timeout
        self._timer: asyncio.TimerHandle | None = None
        self.put_off()

    @classmethod
    def of(cls, policy: Backoff, default: float | None, own: Try) -> TimeLimit:
        """The engine names the default for each attempt of an action whose policy has no timeout."""
        return cls(policy.members.get("timeout", math.inf), policy.progress_timeout or default or math.inf, own)

    def put_off(self) -> None:
        """Any thread may call it."""
        if not self._own.is_late():
            self._own.deadline = min(self._latest, time.monotonic() + self._progress_timeout)

    def watch(self, loop: asyncio.AbstractEventLoop, stop: Callable[[], None]) -> None:
        """Calls stop on the loop at the deadline."""
        deadline = self._own.deadline

        def look() -> None:
            if self._own.deadline > deadline:
                self.watch(loop, stop)
            else:
                stop()

        self._timer = loop.call_later(deadline - time.monotonic(), look)

    def close(self) -> None:
        if self._timer:
            self._timer.cancel()

    def error(self) -> Retry:
        if self._own.deadline < self._latest:
            return Retry(f"the attempt neither ended nor saved progress for {self._progress_timeout:g}s")
        return Retry(f"the attempt timed out after {self._timeout:g}s")
