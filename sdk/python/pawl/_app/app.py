"""The life of an application: it connects, hosts and ends."""

import asyncio
import atexit
import os
import signal
import sys
import threading
from typing import Any

from .._calls.actor import Actor
from .._calls.link import Link
from .._calls.process import Process, link
from .._calls.sending import wait_for_answers
from .._calls.undo import UndoFunction
from .._calls.workflow import Workflow
from .._running.run import log
from .._running.sessions import watch_sessions
from .._running.state import Type
from .._running.waiting import Done, running_loop
from .._wire.messages import Duration, seconds
from .action_results import log_undefined_results
from .check import warn_of_misfits
from .forks import Handlers, watch_forks
from .runners import warn_of_shared_engine

_GRACE = 10  # seconds


def connect(
    engine: str | None = None, *, token: str | None = None, runs: int | None = None, version: str | None = None, outbox: str | None = None
) -> None:
    """Says where the engine is. Call it before any other use of Pawl.

    engine: a data directory, `unix:PATH` or `http(s)://HOST:PORT` of a `pawl serve`, or the URL of an engine
        such as `postgres://...`. Default: PAWL_ENGINE, or else ./data.
    token: that of the server. Default: PAWL_TOKEN.
    runs: how many methods run at once, without read-only ones and those that wait for Pawl. Default: 64; 1,000 if all are async.
    version: the name of this build, for `pawl ps` and for upgrades. Default: PAWL_APP_VERSION.
    outbox: the URL of your PostgreSQL, whose table pawl_outbox the engine relays. Default: PAWL_OUTBOX. A `pawl serve`
        takes it as --outbox instead.
    """
    if Process.link and not Process.link.failure:
        raise RuntimeError("connect comes too late: call it before serve and before the first call")
    Process.engine, Process.token, Process.runs, Process.version = engine, token, runs, version
    Process.outbox = outbox


def serve(*classes: "type[Actor] | Workflow[..., Any] | UndoFunction") -> None:
    """Hosts these workflows, and actors of these classes, in the background, until `close` or the end of the program.

    If it is called on an event loop, async methods run on that loop. It logs the recorded data that the classes
    do not understand, as `check` finds them.
    """
    warn_of_shared_engine()
    watch_sessions()
    own = link(types := [Type(cls) for cls in classes])
    if not own.explores:  # that engine answers only while the test waits for a request
        own.greeted()

    def terminate() -> None:  # a process that has stopped hosting must not look healthy
        log.warning("this process hosts no actors any more, and ends: %s", "it was drained" if own.leaving.is_set() else own.failure)
        if sys.platform == "win32":  # there os.kill runs no handler
            signal.raise_signal(signal.SIGTERM)
        else:
            os.kill(os.getpid(), signal.SIGTERM)  # also wakes the main thread

    if not (own.explores or Process.test_engine):  # the data of a test are new, and its runner must continue
        own.on_dismissal = terminate
        warn_of_misfits(own, types)
    log_undefined_results(types)


def ready() -> bool:
    """Reports whether this process takes work, for a readiness probe. It does not ask the database.

    It is false before `serve` has joined, while the connection to the engine is lost, and from the beginning of `close` or of a drain.
    """
    if Process.test_engine and not Process.exploration:  # the engine of a test starts at its first use
        if Process.virtual or not Process.served:
            return bool(Process.served)
        link().greeted()
    return (own := Process.link) is not None and own.takes_work()


def wait() -> Done:
    """Hosts until SIGTERM, Ctrl-C or `pawl drain`, and then closes. Call it in the main thread."""
    if (own := Process.link) is None:
        raise RuntimeError("there is nothing to wait for: call serve first")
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
    """Lets running methods end, and disconnects. Methods that take longer run again, later or elsewhere."""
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
