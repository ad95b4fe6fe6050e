"""The child of a fork, such as a worker of gunicorn or of a multiprocessing.Pool."""

import os
import signal
import sys
import threading
from typing import Any, ClassVar

from .._calls.process import Process
from .._calls.sending import Sender
from .._running.context import Context, context

# The packages whose handler of SIGTERM only asks their server to stop. The child of an action runs no server.
_SERVERS = "asyncio", "gunicorn", "uvicorn", "uvloop"


class Handlers:
    before_wait: ClassVar[dict[signal.Signals, Any]] = {}  # while `wait` has its own handlers

    @classmethod
    def restore(cls) -> None:
        while cls.before_wait:
            signal.signal(*cls.before_wait.popitem())


_forking = threading.local()


def _before_fork() -> None:
    """A pool may send SIGTERM before its child has run a line, and Python discards the signals that a new child has caught."""
    _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])


def _unblock() -> None:
    if signal.SIGTERM not in getattr(_forking, "mask", [signal.SIGTERM]):
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])


def _restore_handlers() -> None:
    """A pool ends its children by SIGTERM, and waits for them forever if they ignore that signal."""
    Handlers.restore()
    package = str(getattr(signal.getsignal(signal.SIGTERM), "__module__", "")).partition(".")[0]
    if context.get().run and package in _SERVERS:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.set_wakeup_fd(-1)  # it would pass the child's signals to the parent's event loop


def _in_child() -> None:
    """The child has none of the threads. It connects anew, and hosts nothing until it calls serve."""
    try:
        _restore_handlers()
    finally:
        _unblock()
    if Process.link and Process.link.connection:
        Process.link.connection.release()
    Process.link, Process.lock = None, threading.Lock()
    Process.test_engine, Process.served_on, Process.virtual = "", None, None  # the environment keeps it isolated
    Sender.current = Sender()
    context.set(Context())


def watch_forks() -> None:
    if sys.platform != "win32":
        os.register_at_fork(before=_before_fork, after_in_parent=_unblock, after_in_child=_in_child)
