"""Ends the responses of `sse` at a signal. A web server waits for its open responses before it lets Pawl close."""

import contextlib
import signal
import threading
import time
from collections.abc import Callable, Generator
from types import FrameType
from typing import Any, ClassVar

from .link import Link


class ShutDown(Exception):
    """Ends a response, without an event that tells the client why."""


class Ending:
    """The end of one response."""

    signals: ClassVar[int] = 0
    is_terminated: ClassVar[bool] = False  # a program may continue after SIGINT, with new responses
    waits: ClassVar[dict[int, tuple[Link, Ending]]] = {}  # by the number of the reader

    def __init__(self) -> None:
        self._signals = Ending.signals

    def is_due(self) -> bool:
        return Ending.is_terminated or Ending.signals != self._signals

    @contextlib.contextmanager
    def waiting(self, own: Link, reader: int) -> Generator[None]:
        """Raises ShutDown in place of the answer to a request of the reader."""
        Ending.waits[reader] = own, self
        try:
            if self.is_due():
                raise ShutDown
            yield
        except Exception:
            if self.is_due():
                raise ShutDown from None
            raise
        finally:
            del Ending.waits[reader]


def _forget_readers() -> None:
    """Repeats its message, which may overtake the request that it should end."""
    while due := [(own, reader) for reader, (own, ending) in Ending.waits.copy().items() if ending.is_due()]:
        for own, reader in due:
            own.send({"op": "forget", "reader": reader})
        time.sleep(0.1)


class _Handler:
    def __init__(self, original: Callable[[int, FrameType | None], Any]) -> None:
        self._original = original
        self.__module__ = getattr(original, "__module__", "")  # the child of a fork recognizes a server by it

    def __call__(self, number: int, frame: FrameType | None) -> None:
        Ending.signals += 1
        Ending.is_terminated |= number == signal.SIGTERM
        threading.Thread(target=_forget_readers, daemon=True).start()  # this thread may hold the lock of the link
        self._original(number, frame)


def watch_signals() -> None:
    """Extends the handlers of the web server. Only the main thread can do that."""
    if threading.current_thread() is not threading.main_thread():
        return
    for number in signal.SIGTERM, signal.SIGINT:
        handler = signal.getsignal(number)
        if callable(handler) and handler is not signal.default_int_handler and not isinstance(handler, _Handler):
            signal.signal(number, _Handler(handler))


def watch_signals_of_gunicorn() -> None:
    """Gunicorn may write its responses on other threads, but loads the application on the main thread."""
    if str(getattr(signal.getsignal(signal.SIGTERM), "__module__", "")).startswith("gunicorn.workers"):
        watch_signals()
