"""The actions and requests for which the end of a step waits."""

import asyncio
import concurrent.futures
import threading
from collections.abc import Callable
from typing import Literal

from .._wire.transport import running_loop

Stage = Literal["running", "returned", "failed"]

_TURNS = 8  # of the event loop, in which a result passes through gather or a task group to the code that awaits it


class OpenWork:
    """Any thread may add and remove work."""

    def __init__(self) -> None:
        self.stage: Stage = "running"  # how far the code of the method is
        self._lock = threading.Lock()
        self._open: dict[object, Callable[[], None] | None] = {}
        self._empty: concurrent.futures.Future[None] | None = None

    def add(self, work: object, notice: Callable[[], None] | None = None) -> Stage:
        """Adds a request, or an action with the function that tells it of changes. Returns the present stage."""
        with self._lock:
            self._open[work] = notice
            return self.stage

    def remove(self, work: object) -> None:
        with self._lock:
            self._open.pop(work, None)
            if self._empty and not self._holds_step():
                if self._empty.set_running_or_notify_cancel():
                    self._empty.set_result(None)
                self._empty = None

    def _holds_step(self) -> bool:
        """The engine itself waits for the calls of a method that has failed."""
        return any(self._open.values()) if self.stage == "failed" else bool(self._open)

    def notify(self) -> None:
        """Tells the actions that the run has changed."""
        with self._lock:
            notices = list(filter(None, self._open.values()))
        for notice in notices:
            notice()

    async def close(self, stage: Stage) -> None:
        """Tells the actions that the method has returned or failed, and waits for the open work."""
        with self._lock:
            self.stage = stage
            if not self._open:
                return
        self.notify()
        while empty := self._next_end():
            if not running_loop():
                empty.result()
                continue
            await asyncio.wrap_future(empty)
            for _ in range(_TURNS):
                await asyncio.sleep(0)

    def _next_end(self) -> concurrent.futures.Future[None] | None:
        with self._lock:
            self._empty = concurrent.futures.Future() if self._holds_step() else None
            return self._empty
