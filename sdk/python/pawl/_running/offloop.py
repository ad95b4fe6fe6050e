"""Keeps the plain functions of an application off the event loop."""

import asyncio
import contextlib
import contextvars
from collections.abc import Callable
from typing import Any

from .._wire.errors import Retry
from .workers import Workers

# A thread calls these after each such function, since other code will use it.
after_function: list[Callable[[], None]] = []

Outcome = tuple[Any, BaseException | None]


def start_in_thread(workers: Workers, function: Callable[[], Any]) -> asyncio.Future[Outcome]:
    """Runs a function in a copy of the caller's context. Pass the result of the future to `value_of`.

    The loop's own executor has a few threads, so slow functions would hold up each other and the resolution of names.
    """
    loop, here = asyncio.get_running_loop(), contextvars.copy_context()
    future: asyncio.Future[Outcome] = loop.create_future()

    def settle(outcome: Outcome) -> None:
        if not future.done():
            future.set_result(outcome)

    def job() -> None:
        outcome: Outcome
        try:
            try:
                outcome = here.run(function), None
            finally:
                for tidy in after_function:
                    tidy()
        except BaseException as e:  # noqa: BLE001 - it is passed on
            outcome = None, e
        with contextlib.suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(settle, outcome)

    if not workers.in_thread(job):
        raise Retry("the process cannot start another thread: give the action a limit, or make its function async")
    return future


def value_of(outcome: Outcome) -> Any:
    value, error = outcome
    if error is not None:
        raise error
    return value
