"""One implementation for threads and for asyncio.

Everything that waits is a coroutine. On an event loop a Reply suspends it. In a plain thread a
Reply blocks instead, so the coroutine runs to its end in one step, and needs no loop.
"""

import asyncio
import threading
from collections.abc import Callable, Coroutine, Generator
from typing import Any, TypeVar

from .._wire.errors import PawlError
from .._wire.messages import Message
from .._wire.transport import running_loop as running_loop
from .callers import caller, place_of
from .context import context
from .misuse import misuse
from .run import Run

T = TypeVar("T")
D = TypeVar("D", bound="Done")
Work = Coroutine[Any, Any, T]

# A thread of a run calls these with the op of each request for whose answer it is about to block. They may raise.
before_blocking: list[Callable[[Run, str], None]] = []


class Reply:
    """The answer to a request, for the thread or task that makes the object."""

    __slots__ = ("line", "run", "background", "loop", "_answer", "_future", "_gate")

    def __init__(self, line: bytes, run: Run | None) -> None:
        self.run = run
        self.line = None if run else line  # the request, if it is to be repeated on a new connection
        self.background = context.get().origin is not None  # a method started its code with outside
        self.loop = running_loop()
        if self.loop:
            self._future: asyncio.Future[None] = self.loop.create_future()
        else:
            self._gate = threading.Lock()
            self._gate.acquire()

    def settle(self, answer: Message | BaseException) -> None:
        """Call it once, and on the loop if there is one."""
        self._answer = answer
        if not self.loop:
            self._gate.release()
        elif not self._future.done():
            self._future.set_result(None)

    def abandon(self) -> None:
        """Cancels the wait instead, from any thread."""
        if not self.loop:
            self.settle(asyncio.CancelledError())
        elif not self.loop.is_closed():
            self.loop.call_soon_threadsafe(self._future.cancel)

    def __await__(self) -> Generator[Any, None, Message]:
        if self.loop:
            yield from self._future
        else:
            self._gate.acquire()
        if isinstance(self._answer, BaseException):
            raise self._answer
        return self._answer


def block(work: Work[T], instead: str = "") -> T:
    """Runs work in this thread. On an event loop it raises an error that names the way to await it."""
    if running_loop():
        work.close()
        raise misuse("bad_method", f"this would block the event loop: write {instead}")
    try:
        work.send(None)
    except StopIteration as end:
        value: T = end.value
        return value
    raise AssertionError("a coroutine was suspended without a loop")


def tracked(what: str, work: Work[T]) -> Work[T]:
    """Returns work, and fails the running method if that never awaits it."""
    if run := context.get().run:
        run.awaitables.append((what, place_of(caller()), work))
    return work


class Pending:
    """The request of a client on an event loop."""

    may_block = False  # whether `result` works

    def __await__(self) -> Generator[Any, None, Any]:
        raise NotImplementedError

    def result(self) -> Any:
        raise NotImplementedError


class Done:
    """The result of a function that works in both plain and async code, such as `offer` or `close`.

    In plain code, the work is complete when the function returns. In an `async def`, you must await the result.
    """

    def __init__(self, what: str = "", work: Work[Any] | Pending | None = None) -> None:
        self._work: Work[Any] | Pending | None = None
        self._value: object = None
        if isinstance(work, Pending):
            self._work = work
        elif work and running_loop():
            self._work = tracked(what, work)
        elif work:
            self._value = block(work)

    def __await__(self: D) -> Generator[Any, None, D]:
        if self._work:
            self._value = yield from self._work.__await__()
            self._work = None
        return self

    def _awaited(self, what: str) -> Any:
        if isinstance(self._work, Pending) and self._work.may_block:
            self._value, self._work = self._work.result(), None
        if self._work:
            raise PawlError("bad_method", f"on an event loop, {what} must be awaited: add await")
        return self._value

    def _id(self) -> str:
        return str(self._awaited("start, ask, timer and attach"))
