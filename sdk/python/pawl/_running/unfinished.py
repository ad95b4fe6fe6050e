"""Finishes the work that an undo function or a revert returns instead of doing it.

Nothing records their results, so no codec refuses a coroutine, a future or a generator there.
"""

import asyncio
import inspect
from collections.abc import Coroutine
from concurrent import futures
from typing import Any

from .context import cancelled, context

_POLL = 0.05  # seconds; plain code learns of a cancellation or a timeout only by asking


def finish(result: Any) -> None:
    """Waits on a thread for the work in a result, and raises its error. Async work runs on the loop of async methods."""
    if isinstance(result, futures.Future):
        finish(_wait_for(result))  # pyright: ignore[reportUnknownArgumentType]
    elif _is_async(result):
        run = context.get().run
        assert run
        loop = result.get_loop() if asyncio.isfuture(result) else run.link.workers.loop()
        finish(_wait_for(asyncio.run_coroutine_threadsafe(finish_async(result), loop)))
    elif _has_parts(result):
        for part in result:
            finish(part)


async def finish_async(result: Any) -> None:
    """Is `finish` on an event loop."""
    if isinstance(result, futures.Future):
        await finish_async(await asyncio.wrap_future(result))  # pyright: ignore[reportUnknownArgumentType]
    elif inspect.isasyncgen(result):
        async for part in result:
            await finish_async(part)
    elif _is_async(result):
        await finish_async(await result)
    elif _has_parts(result):
        for part in result:
            await finish_async(part)


def _wait_for(future: futures.Future[Any]) -> Any:
    while not future.done():
        if not future.running() and cancelled() and future.cancel():
            raise asyncio.CancelledError
        futures.wait([future], _POLL)
    return future.result()


def _is_async(result: object) -> bool:
    """Other awaitable objects are often results, such as a connection or a row of an ORM."""
    if inspect.iscoroutine(result):
        return inspect.getcoroutinestate(result) == inspect.CORO_CREATED
    if asyncio.isfuture(result):
        return not result.cancelled() and result.get_loop().is_running()
    return isinstance(result, Coroutine) or inspect.isasyncgen(result)


def _has_parts(result: object) -> bool:
    return type(result) in (list, tuple, map) or inspect.isgenerator(result)
