"""Methods that hand work to other threads.

Such a thread is no part of the method, and its future swallows the error of an `act` or a `tell` in it. So the error
also fails the method that the thread's stack points to. The thread may begin after the method has returned: the first
run of such a method therefore waits a moment for it, and so do all runs once the mistake has been seen.
"""

import asyncio
import functools
import inspect
import logging
import threading
import time
import traceback
from collections.abc import Iterator
from types import CodeType

from .._wire.errors import PawlError
from .run import Run

_HANDING_OFF = {"Thread", "Timer", "ThreadPoolExecutor", "submit", "run_in_executor", "apply_async", "map"}
_OF_METHODS = {"act", "tell", "later", "once", "ask"}
_TIMERS = {"timeout", "timeout_at", "wait_for", "fail_after", "move_on_after"}
_PATIENCE = 0.2  # seconds

_all: list["Threads"] = []


class Threads:
    """A method whose code names a way to start work on another thread."""

    def __init__(self, codes: set[CodeType], suspect: bool) -> None:
        self.codes, self.suspect, self.guilty = codes, suspect, False
        self.runs: set[Run] = set()

    async def settle(self, run: "Run") -> None:
        """Gives the threads of a run that has returned the time to show their mistake."""
        until = time.monotonic() + _PATIENCE
        while (self.suspect or self.guilty) and not run.mistake and time.monotonic() < until:
            await asyncio.sleep(0.005) if run.loop else time.sleep(0.005)  # noqa: ASYNC251 - it has no loop
        self.suspect = False


def _codes(cls: type, code: CodeType, seen: set[CodeType]) -> Iterator[CodeType]:
    """Yields the code of a function, of the functions in it, and of the methods that they name."""
    if code not in seen:
        seen.add(code)
        yield code
        named = (inspect.getattr_static(cls, name, None) for name in code.co_names)
        for inner in [*code.co_consts, *(f.__code__ for f in named if inspect.isfunction(f))]:
            if isinstance(inner, CodeType):
                yield from _codes(cls, inner, seen)


def _all_codes(cls: type, method: str) -> set[CodeType]:
    code = getattr(inspect.unwrap(getattr(cls, method, cls)), "__code__", None)
    return set(_codes(cls, code, set())) if code else set()


@functools.cache
def has_timer(cls: type, method: str) -> bool:
    """Reports whether a method names a way to bound its waits. Such a time would begin again after a rest."""
    return any(_TIMERS.intersection(code.co_names) for code in _all_codes(cls, method))


@functools.cache
def threads_of(cls: type, method: str) -> Threads | None:
    codes = _all_codes(cls, method)
    names = {name for code in codes for name in code.co_names}
    if not names & _HANDING_OFF:
        return None
    _all.append(Threads(codes, suspect=bool(names & _OF_METHODS and names & _HANDING_OFF - {"map"})))
    return _all[-1]


def blame(what: str) -> None:
    """Fails the running methods whose code uses something on this thread that works only in a method."""
    frames = [frame for frame, _ in traceback.walk_stack(inspect.currentframe())]
    for threads in _all:
        if own := [frame for frame in frames if frame.f_code in threads.codes]:
            place = f"{own[0].f_code.co_filename}:{own[0].f_lineno}"
            text = f"{what} is used on the thread {threading.current_thread().name} ({place}), and does not run"
            logging.getLogger("pawl").error("%s", text)
            threads.guilty, actor = True, own[-1].f_locals.get("self")
            for run in list(threads.runs):
                if actor is None or actor is run.actor:
                    advice = "use it in the method itself, and asyncio.gather for several at once"
                    run.mistake = PawlError("not_in_method", f"in {run.name}, {text}: {advice}")
