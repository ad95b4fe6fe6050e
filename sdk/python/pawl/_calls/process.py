"""The one link of this process."""

import os
import threading

from .._running.context import context
from .._running.state import Type
from .._running.waiting import running_loop
from .._wire.transport import dial, directory_of
from .link import Link


class Process:
    engine: str | None = None
    token: str | None = None
    runs: int | None = None
    version: str | None = None
    outbox: str | None = None
    link: Link | None = None
    exploration: Link | None = None  # replaces link meanwhile
    lock = threading.Lock()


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
            own = Link(
                lambda: dial(Process.engine, Process.token, Process.outbox),
                Process.runs,
                Process.version or os.environ.get("PAWL_APP_VERSION", ""),
            )
        if types is not None:
            own.workers.programs_loop = running_loop() or own.workers.programs_loop
            own.host(types)
        if new:
            Process.link = own
            own.start()
        return own


def missing_directory() -> str | None:
    """Returns the data directory that `link` would create, or None."""
    if Process.exploration or Process.link and not Process.link.failure:
        return None
    directory = directory_of(Process.engine)
    return os.path.abspath(directory) if directory and not os.path.exists(directory) else None
