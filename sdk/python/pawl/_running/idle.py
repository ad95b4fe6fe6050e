"""Finds out when the code of an async workflow has done all that it can, so that its run may go to disk."""

import asyncio
from collections.abc import Callable
from typing import Any

from .context import context
from .run import Run

_TURNS = 64  # of a loop that hides its queue, such as uvloop, in which a run must have sent no request


class IdleRuns:
    """The runs on one event loop that owe the engine an `idle`. Use it only on that loop.

    A run has work while the loop's queue has a callback of one of its tasks, which all inherit the run in their context.
    One pass over the queue serves all runs, since thousands may be asked at once.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, answer: Callable[[Run], None]) -> None:
        self._loop, self._answer = loop, answer
        self._asked: dict[Run, tuple[int, int]] = {}  # the number of its requests, and the turns since that has changed

    def add(self, run: Run) -> None:
        if not self._asked:
            self._loop.call_soon(self._look)
        self._asked[run] = len(run.requests), 0

    def _look(self) -> None:
        busy = self._busy_runs()
        for run in [run for run in self._asked if run.over or run not in busy]:
            del self._asked[run]
            self._answer(run)
        if self._asked:
            self._loop.call_soon(self._look)

    def _busy_runs(self) -> set[Run | None]:
        queue: Any = getattr(self._loop, "_ready", None)
        if queue is not None:
            contexts = (handle._context.get(context) for handle in queue.copy())  # other threads append to the queue
            return {c.run for c in contexts if c}
        for run, (requests, turns) in self._asked.items():
            self._asked[run] = len(run.requests), turns + 1 if requests == len(run.requests) else 0
        return {run for run, (_, turns) in self._asked.items() if turns < _TURNS}
