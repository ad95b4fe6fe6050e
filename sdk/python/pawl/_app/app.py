"""The life of an application: it connects, hosts and ends."""

import asyncio
import atexit
import os
import signal
import sys
import threading
from typing import Any

from .._calls.actor import Actor
from .._calls.in_transaction import watch_transactions
from .._calls.link import Link
from .._calls.process import Process, link
from .._calls.sending import wait_for_answers
from .._calls.shutdown import watch_signals_of_gunicorn
from .._calls.undo import UndoFunction
from .._calls.workflow import Workflow
from .._running.former_handlers import keep_former_handlers
from .._running.run import log
from .._running.state import Type
from .._running.waiting import Done, running_loop
from .._wire.messages import Duration, seconds
from .action_results import log_undefined_results
from .check import warn_of_misfits
from .forks import Handlers, watch_forks

_GRACE = 7  # seconds; some platforms kill a process 10 seconds after SIGTERM


def connect(
    engine: str | None = None, *, token: str | None = None, runs: int | None = None, version: str | None = None, outbox: str | None = None
) -> None:
    """Tells Pawl where the engine is, which stores your runs and actors.

    Without this call, Pawl uses PAWL_ENGINE, or else the directory ./data. Call it before `serve` and before any other
    use of the engine. Otherwise it raises a RuntimeError.

    - engine: a data directory; the address of a `pawl serve`, as `unix:PATH` or `http(s)://HOST:PORT`; or the URL of an
      engine, such as `postgres://...`. Default: PAWL_ENGINE, or else ./data.
    - token: the server's access token. Default: PAWL_TOKEN.
    - runs: how many methods this process runs at once. Read-only methods, and methods that are waiting for Pawl, do not
      count. Default: 64, or 1,000 if all methods are async.
    - version: the name of this release of your code. `pawl ps` shows it, and upgrades use it to tell releases apart.
      Default: PAWL_APP_VERSION.
    - outbox: the URL of your PostgreSQL database. The engine then delivers the rows that `outbox` inserts into the
      table pawl_outbox. Default: PAWL_OUTBOX. If you use `pawl serve`, give it `--outbox` instead.
    """
    if Process.link and not Process.link.failure:
        raise RuntimeError(
            "connect was called after this process had already connected to the engine: call it before serve and "
            "before the first call"
        )
    Process.engine, Process.token, Process.runs, Process.version = engine, token, runs, version
    Process.outbox = outbox


def serve(*classes: "type[Actor] | Workflow[..., Any] | UndoFunction") -> None:
    """Makes this process a worker for these workflows, actor classes and undo functions: `serve(order, refund, Cart)`.

    It returns once the worker has joined, and the code then runs in the background until `close` or the end of the
    program. In a program that does nothing else, call `wait` next. Work for code that no process serves stays queued.

    If you call it on an event loop, async methods and workflows run on that loop. It logs a warning if stored data is
    not compatible with the classes; `check` finds the same problems before you deploy.
    """
    watch_signals_of_gunicorn()
    own = link(types := [Type(cls) for cls in classes])
    if not own.explores:  # that engine answers only while the test waits for a request
        own.greeted()

    def terminate() -> None:  # a process that has stopped hosting must not look healthy
        log.warning(
            "this process is shutting down, because it no longer hosts any actors or workflows: %s",
            "it was drained" if own.leaving.is_set() else own.failure,
        )
        if sys.platform == "win32":  # there os.kill runs no handler
            signal.raise_signal(signal.SIGTERM)
        else:
            os.kill(os.getpid(), signal.SIGTERM)  # also wakes the main thread

    if not (own.explores or Process.test_engine):  # the data of a test are new, and its runner must continue
        own.on_dismissal = terminate
        warn_of_misfits(own, types)
    log_undefined_results(types)


def ready() -> bool:
    """Returns whether this worker is accepting work. Use it for a readiness probe; it does not query the database.

    It is false until `serve` has joined, while the connection to the engine is lost, and as soon as `close` or a drain
    (an orderly shutdown) starts.
    """
    if Process.test_engine and not Process.exploration:  # the engine of a test starts at its first use
        if Process.virtual or not Process.served:
            return bool(Process.served)
        link().greeted()
    return (own := Process.link) is not None and own.takes_work()


def wait() -> Done:
    """Keeps a worker running until SIGTERM, Ctrl-C or `pawl drain`, and then shuts it down as `close` does.

    Call it in the main thread, after `serve`. In async code, await it.
    """
    if (own := Process.link) is None:
        raise RuntimeError("there is nothing to wait for, because this process hosts no code: call serve first")
    own.on_dismissal = None

    def leave(number: int, _: object) -> None:
        signal.signal(number, signal.SIG_DFL)
        threading.Thread(target=own.leave, args=[_GRACE]).start()

    async def work() -> None:
        numbers = {signal.SIGTERM, signal.SIGINT, getattr(signal, "SIGBREAK", signal.SIGTERM)}  # Windows has Ctrl-Break
        Handlers.before_wait = {number: signal.signal(number, leave) for number in numbers}
        try:
            await _closed(own)
        finally:
            Handlers.restore()
        if own.failure and not own.leaving.is_set():
            raise own.failure

    return Done("wait", work())


def close(within: Duration = _GRACE) -> Done:
    """Stops taking work, gives running methods the time `within` to finish, and disconnects from the engine.

    A method that takes longer is not lost: it runs again, after a restart or on another worker. Pawl also calls `close`
    when the program exits. In async code, await it.
    """
    Process.served, Process.served_on = {}, None
    if (own := Process.link) is None:
        return Done()
    if own.explores:  # its data are in memory, and the test may still read them
        own.workers.programs_loop = None
        return Done()
    own.on_dismissal = None
    wait_for_answers(seconds(within))
    own.leave(seconds(within))
    return Done("close", _closed(own))


async def _closed(own: Link) -> None:
    while not own.closed.is_set():  # another thread may receive a signal, whose handler needs this one awake
        await asyncio.to_thread(own.closed.wait, 0.2) if running_loop() else own.closed.wait(0.2)


atexit.register(close)
watch_forks()
watch_transactions()
keep_former_handlers()
