"""The requests by which a client changes something, such as a start, on an event loop.

An `async def` sends its request by awaiting it. A plain function cannot await, so its request leaves at once, from a loop in
another thread. The function may return the result for its caller to await, so it blocks only if it discards or reads that result.
A result that goes straight to an `await` is left to that await, which may follow a commit.
"""

import asyncio
import concurrent.futures
import contextlib
import threading
from collections.abc import Generator
from typing import Any, ClassVar

from .._running.callers import caller, can_await, discards_result, place_of, returns_to_await
from .._running.context import context
from .._running.run import log
from .._running.waiting import Pending, Work, running_loop
from .._running.workers import Workers
from .in_transaction import refuse_in_transaction
from .process import link

# The engine records these in the order of their lines. The others are operations, or take several messages.
_ORDERED = "start", "offer", "publish"


class Sender:
    """Sends the requests of plain functions in the order of their calls."""

    current: ClassVar[Sender]

    def __init__(self) -> None:
        self.workers = Workers()
        self.unanswered: set[concurrent.futures.Future[Any]] = set()
        self._turn = asyncio.Lock()  # it is fair
        self._ordered: set[asyncio.Task[Any]] = set()  # the tasks whose ordered requests are under way

    async def send(self, what: str, work: Work[Any], waits_for_code: bool) -> Any:
        """A request that the engine does not order goes alone. It does not wait for a request that waits for code."""
        with contextlib.closing(work):  # the task may be canceled before its turn
            async with self._turn:
                if what not in _ORDERED:
                    if self._ordered:
                        await asyncio.wait(self._ordered)
                    return await work
            if not waits_for_code and (task := asyncio.current_task()):
                self._ordered.add(task)
                task.add_done_callback(self._ordered.discard)
            return await work


Sender.current = Sender()


def sending(what: str, work: Work[Any], *, waits_for_code: bool = False) -> Work[Any] | Pending:
    """Returns the work for a `Done`. A request that waits for methods must never block the loop on which they may run."""
    if not running_loop() or context.get().run:
        return _checked(what, work)
    frame = caller()
    if can_await(frame) or returns_to_await(frame):
        return Unsent(what, place_of(frame), work)
    sent = _Sent(what, place_of(frame), _checked(what, work), waits_for_code)
    if sent.may_block and discards_result(frame):
        sent.result()
    return sent


def _checked(what: str, work: Work[Any]) -> Work[Any]:
    try:
        refuse_in_transaction(what)
    except BaseException:
        work.close()
        raise
    return work


def wait_for_answers(seconds: float) -> None:
    """Waits for the requests that plain functions have sent, since a link that leaves would drop them."""
    concurrent.futures.wait(Sender.current.unanswered.copy(), seconds)


class Unsent(Pending):
    """Work that begins when it is awaited."""

    def __init__(self, what: str, place: str, work: Work[Any]) -> None:
        self._what, self._place, self._work, self._begun = what, place, work, False

    def __await__(self) -> Generator[Any, None, Any]:
        self._begun = True
        return _checked(self._what, self._work).__await__()

    def __del__(self) -> None:
        if not self._begun:
            self._work.close()
            log.error("%s: %s was never awaited, so nothing was sent: add await", self._place, self._what)


class _Sent(Pending):
    def __init__(self, what: str, place: str, work: Work[Any], waits_for_code: bool) -> None:
        self._what, self._place, self._taken = what, place, True  # until it is sent
        own, sender, queued = link(), Sender.current, threading.Event()
        is_explored_here = own.explores and own.workers.loop() is running_loop()  # its engine waits for this loop
        self.may_block = not (waits_for_code or is_explored_here)

        async def send() -> Any:
            asyncio.get_running_loop().call_soon(queued.set)
            return await sender.send(what, work, waits_for_code)

        self._future = asyncio.run_coroutine_threadsafe(send(), sender.workers.loop())
        self._taken = False
        sender.unanswered.add(self._future)
        self._future.add_done_callback(sender.unanswered.discard)
        queued.wait()  # so that no later request of the caller overtakes a start or an event

    def __await__(self) -> Generator[Any, None, Any]:
        self._taken = True
        return (yield from asyncio.wrap_future(self._future).__await__())

    def result(self) -> Any:
        self._taken = True
        return self._future.result()

    def __del__(self) -> None:
        what, place = self._what, self._place

        def log_error(future: concurrent.futures.Future[Any]) -> None:
            if not future.cancelled() and (error := future.exception()):
                log.error("%s: %s failed, and nothing awaits its result: %s", place, what, error)

        if not self._taken:
            self._future.add_done_callback(log_error)
