"""Finds out when the code of an async workflow has done all that it can, so that it may get its next end, or go to disk."""

import asyncio
from collections.abc import Callable
from typing import Any

from .._wire.messages import Message
from .context import context
from .run import Run
from .waiting import Reply
from .wakers import watch_timers

_TURNS = 64  # of a loop that hides its queue, such as uvloop, in which a run must have sent no request
_SHORT_QUEUE = 16  # callbacks, which each request of a replay may search


def queued_runs(loop: asyncio.AbstractEventLoop, with_actions: bool = False) -> set[Run] | None:
    """Returns the runs that have a callback in the queue of a loop, or None if the loop hides its queue.

    All tasks of a run, and all callbacks that they add to futures, inherit the run in their context.
    """
    queue: Any = getattr(loop, "_ready", None)
    if queue is None:
        return None
    contexts = (handle._context.get(context) for handle in queue.copy())  # other threads append to the queue
    return {c.run for c in contexts if c and c.run and (with_actions or not c.action)}


def answers_itself(run: Run, request: Message) -> bool:
    """Reports whether a new request would leave the run idle, and has the next of the answers that were sent ahead.

    The function of the workflow then takes that answer without waiting. Another task may be eager, so that its creator
    continues.
    """
    replay = run.replay
    if not replay or not replay.may_take() or not run.is_own_thread() or context.get().action:
        return False
    if run.loop:
        queue: Any = getattr(run.loop, "_ready", None)
        if queue is None or len(queue) > _SHORT_QUEUE or asyncio.current_task(run.loop) is not run.task:
            return False
        for handle in queue.copy():
            if (c := handle._context.get(context)) and c.run is run:
                return False
    return replay.ahead.next_request(request) is request


class IdleRuns:
    """The runs on one event loop that owe the engine an `idle`. Use it only on that loop.

    One scan of the loop's queue serves all runs, since thousands may be asked at once.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, answer: Callable[[Run], bool]) -> None:
        """Answer returns False if it has let the code continue instead."""
        self._loop, self._answer = loop, answer
        self._asked: dict[Run, tuple[int, int]] = {}  # the number of its requests, and the turns since that has changed
        self._queued: set[Run] | None = None  # holds until the callbacks that were then in the queue have run
        watch_timers(loop)

    def allow_try(self, allowed: tuple[Reply, Message]) -> None:
        """Passes on the answer that allows a quiet attempt.

        The attempt stays quiet only if no other code of its run can continue.
        """
        reply, done = allowed
        if self._queued is None and (queued := queued_runs(self._loop)) is not None:
            self._queued = queued
            self._loop.call_soon(setattr, self, "_queued", None)
        assert reply.run and reply.run.replay
        done["quiet"] = self._queued is not None and reply.run not in self._queued and len(reply.run.replay.waits) == 1
        reply.settle(done)

    def add(self, run: Run) -> None:
        if not self._asked:
            self._loop.call_soon(self._look)
        self._asked[run] = len(run.requests), 0

    def _look(self) -> None:
        busy = self._busy_runs()
        for run in [run for run in self._asked if run.over or run not in busy]:
            if self._answer(run):
                del self._asked[run]
            else:
                self._asked[run] = len(run.requests), 0
        if self._asked:
            self._loop.call_soon(self._look)

    def _busy_runs(self) -> set[Run]:
        if (queued := queued_runs(self._loop)) is not None:
            return queued
        for run, (requests, turns) in self._asked.items():
            self._asked[run] = len(run.requests), turns + 1 if requests == len(run.requests) else 0
        return {run for run, (_, turns) in self._asked.items() if turns < _TURNS}
