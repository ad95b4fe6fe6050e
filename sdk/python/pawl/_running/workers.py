"""The threads and the event loop on which methods run."""

import asyncio
import contextlib
import logging
import queue
import threading
from collections.abc import Callable
from typing import Any

_IDLE_SECONDS = 60
Job = tuple[Callable[[Any], object], Any]


class Workers:
    """Only the thread that reads the connection hands out work."""

    def __init__(self) -> None:
        self.programs_loop: asyncio.AbstractEventLoop | None = None
        self._own_loop: asyncio.AbstractEventLoop | None = None
        self._batches: dict[asyncio.AbstractEventLoop, list[Job]] = {}
        self._jobs: queue.SimpleQueue[Callable[[], object] | None] = queue.SimpleQueue()
        self._lock = threading.Lock()
        self._idle = 0

    def loop(self) -> asyncio.AbstractEventLoop:
        """Returns the loop on which the program has called serve, or else one in a thread of its own."""
        if self.programs_loop and not self.programs_loop.is_closed():
            return self.programs_loop
        with self._lock:
            if self._own_loop is None:
                self._own_loop = asyncio.new_event_loop()
                threading.Thread(target=_run_loop, args=[self._own_loop], name="pawl loop", daemon=True).start()
            return self._own_loop

    def on_loop(self, loop: asyncio.AbstractEventLoop, f: Callable[[Any], object], argument: Any) -> None:
        """Calls f on a loop, after the next wake."""
        self._batches.setdefault(loop, []).append((f, argument))

    def wake(self) -> None:
        """Wakes each loop once, for all its work."""
        while self._batches:
            loop, batch = self._batches.popitem()
            with contextlib.suppress(RuntimeError):  # the loop is closed, with all that waited on it
                loop.call_soon_threadsafe(_run_batch, batch)

    def in_thread(self, job: Callable[[], object]) -> bool:
        """Runs a job at once, or returns False if the system has no thread left. A bound here would let waiting methods stop others."""
        if not self._claim():
            try:
                threading.Thread(target=self._work, name="pawl method", daemon=True).start()
            except RuntimeError:
                return False
        self._jobs.put(job)
        return True

    def _claim(self) -> bool:
        with self._lock:
            found = self._idle > 0
            self._idle -= found
            return found

    def _work(self) -> None:
        while True:
            try:
                job = self._jobs.get(timeout=_IDLE_SECONDS)
            except queue.Empty:
                if self._claim():
                    return
                continue
            if job is None:
                return
            job()
            with self._lock:
                self._idle += 1

    def close(self) -> None:
        while self._claim():
            self._jobs.put(None)
        if self._own_loop:
            self._own_loop.call_soon_threadsafe(self._own_loop.call_later, 1, self._own_loop.stop)  # cancelled tasks end first


def _run_loop(loop: asyncio.AbstractEventLoop) -> None:
    """A task's SystemExit leaves run_forever. It must not stop the other tasks, and only the main thread can end the program."""
    with contextlib.closing(loop):
        while True:
            try:
                return loop.run_forever()
            except (SystemExit, KeyboardInterrupt) as e:
                logging.getLogger("pawl").exception(
                    "a task on Pawl's event loop raised %r; the other tasks continue", e
                )


def _run_batch(batch: list[Job]) -> None:
    for f, argument in batch:
        f(argument)
