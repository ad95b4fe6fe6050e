"""Keeps the plain functions of an application off the event loop."""

import asyncio
import contextlib
import contextvars
import logging
import time
from collections.abc import Callable
from typing import Any

from .._wire.errors import Retry
from .misuse import log_once
from .workers import Workers

_LONG_BLOCK = 0.1  # seconds; the debug mode of asyncio has the same bound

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


def call_on_loop(function: Callable[[], Any], what: str) -> Any:
    """Calls a plain function as edition 1 does, and logs one that holds the event loop up."""
    began = time.monotonic()
    try:
        return function()
    finally:
        if time.monotonic() - began > _LONG_BLOCK:
            advice = "make it async, or declare pawl.edition(3), which runs it in a thread"
            log_once(logging.WARNING, f"{what} has a plain function that blocks the event loop: {advice}")
