"""Notices the timers and pool jobs that the code of a workflow starts.

The run may continue by itself while one is pending, and must stay in memory. Python has no hook for either, so this
module wraps the methods that start them. The wrappers pass on all calls from other code unchanged.
"""

import asyncio
import contextlib
import functools
import threading
import types
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .._wire.transport import running_loop
from .context import Context, context, replay_here, within
from .run import Run


def _withdraw_stay(run: Run | None) -> None:
    """A timer or a job may end without a further step, after which the engine would ask `idle` again by itself."""
    if run and run.replay:
        run.link.withdraw_stay(run)


def skip_to_timer(run: Run) -> None:
    """Handles the op skip on the loop of a run. The code may have continued since its answer to `idle`."""
    if run.loop and run.replay and run.replay.stays and not run.over:
        run.replay.timers.skip(run.loop, run.replay.wakers)


def watch_timers(loop: asyncio.AbstractEventLoop) -> None:
    """Call it once for a loop. In asyncio call_later uses call_at, and in uvloop call_at uses call_later."""
    name = "call_at" if isinstance(loop, asyncio.BaseEventLoop) else "call_later"
    schedule = getattr(loop, name)

    def watched(*args: Any, **options: Any) -> Any:
        if len(args) < 2 or (replay := replay_here()) is None:
            return schedule(*args, **options)
        when, callback, *arguments = args
        run, fired = context.get().run, False

        def fire() -> None:
            nonlocal fired
            fired = True
            _withdraw_stay(run)
            callback(*arguments)

        timer = schedule(when, fire, **options)
        due = when if name == "call_at" else loop.time() + when
        replay.wakers[replay.timers.timer(timer, fire, options.get("context"), due)] = lambda: (
            fired or timer.cancelled()
        )
        return timer

    with contextlib.suppress(AttributeError):  # a loop of an extension module may have no attributes
        setattr(loop, name, watched)


@functools.cache
def watch_pools() -> None:
    """A job also gets its submitter, since its requests are not recorded unless it has copied the context."""
    pools: Any = ThreadPoolExecutor
    original = pools.submit

    @functools.wraps(original)
    def submit(pool: Any, job: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        if (replay := replay_here()) is None:
            return original(pool, job, *args, **kwargs)
        run = context.get().run

        def marked() -> Any:
            with within(context.get()._replace(submitter=run)):
                return job(*args, **kwargs)

        with within(Context()):  # the pool may start a thread, which also runs the jobs of others
            future = original(pool, marked)
        ended = False

        def end(_: object) -> None:
            nonlocal ended
            ended = True
            _withdraw_stay(run)

        replay.wakers[end] = lambda: ended
        if loop := running_loop():  # the callback of run_in_executor must wake the code first
            loop.call_soon(future.add_done_callback, end)
        else:
            future.add_done_callback(end)
        return future

    pools.submit = submit


@functools.cache
def watch_threads() -> None:
    """Gives a thread that a workflow starts its submitter, as `watch_pools` does for a job."""
    threads: Any = threading.Thread
    start = threads.start

    @functools.wraps(start)
    def watched(thread: Any) -> None:
        if replay_here():
            run, body = context.get().run, thread.run

            def marked(_: object) -> None:
                with within(context.get()._replace(submitter=run)):
                    body()

            thread.run = types.MethodType(marked, thread)  # Sentry wraps it as a method
        start(thread)

    threads.start = watched
