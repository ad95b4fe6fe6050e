"""The one link of this process."""

import asyncio
import os
import threading
from typing import ClassVar, Protocol

from .._running.context import context
from .._running.state import Type
from .._running.waiting import running_loop
from .._wire.runners import refuse_real_engine
from .._wire.transport import dial, dial_test_engine, directory_of
from .link import Link

TEST_ENGINE = "PAWL_TEST_ENGINE"  # the variable by which the child processes of a test learn its directory


class LinkMaker(Protocol):
    """A type checker would take a `Callable` that is a field of a class for a method."""

    def __call__(self) -> Link: ...


class Process:
    engine: str | None = None
    token: str | None = None
    runs: int | None = None
    version: str | None = None
    outbox: str | None = None
    link: Link | None = None
    exploration: Link | None = None  # replaces link meanwhile
    lock = threading.Lock()
    test_engine = ""  # the directory that replaces the engine, once the tests are isolated
    virtual: LinkMaker | None = None  # makes the link of a test on virtual time
    served: ClassVar[dict[str, Type]] = {}  # from serve until close: the engine of each further test hosts them too
    served_on: asyncio.AbstractEventLoop | None = None


def engine_of_tests() -> str:
    return Process.test_engine or os.environ.get(TEST_ENGINE, "")


def _new_link() -> Link:
    version = Process.version or os.environ.get("PAWL_APP_VERSION", "")
    if Process.virtual:
        return Process.virtual()
    if directory := engine_of_tests():
        return Link(lambda: dial_test_engine(directory), Process.runs, version)
    refuse_real_engine(Process.engine)
    return Link(lambda: dial(Process.engine, Process.token, Process.outbox), Process.runs, version)


def link(types: list[Type] | None = None) -> Link:
    """Returns the link, which then also hosts the types."""
    if (run := context.get().run) and "rehearsal" in run.message and isinstance(run.link, Link):
        return run.link
    if types is None and (own := Process.exploration or Process.link) and not own.failure:
        return own
    with Process.lock:
        own = Process.exploration or Process.link
        new = own is None or own.failure is not None and own is Process.link
        if own is None or new:
            own = _new_link()
            if Process.test_engine and Process.served:
                own.workers.programs_loop = Process.served_on
                own.host(list((Process.served | {t.name: t for t in types or ()}).values()))
        if types is not None:
            own.workers.programs_loop = running_loop() or own.workers.programs_loop
            own.host(types)
            if own is not Process.exploration:
                Process.served = Process.served | {t.name: t for t in types}
                Process.served_on = own.workers.programs_loop
        if new:
            Process.link = own
            own.start()
        return own


def missing_directory() -> str | None:
    """Returns the data directory that `link` would create, or None."""
    if Process.exploration or Process.virtual or Process.link and not Process.link.failure:
        return None
    directory = engine_of_tests() or directory_of(Process.engine)
    return os.path.abspath(directory) if directory and not os.path.exists(directory) else None
