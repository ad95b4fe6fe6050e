"""The deactivate of an object ends before the next object of its actor is activated, so that it cannot close what that object has opened."""

import logging
import threading
from collections import Counter
from collections.abc import Callable

from .._wire.transport import running_loop
from .offloop import start_in_thread
from .workers import Workers

_LONGEST_WAIT = 5  # seconds of an activation, so that a hook that hangs does not block its actor forever

log = logging.getLogger("pawl")


class Deactivations:
    """The calls of deactivate that have not ended, by actor."""

    def __init__(self, workers: Workers) -> None:
        self._workers = workers
        self._open: Counter[str] = Counter()
        self._changed = threading.Condition()

    def begin(self, actor: str, hook: Callable[[], object]) -> None:
        """Calls a hook in a thread."""

        def call() -> None:
            try:
                hook()
            except Exception:
                log.exception("deactivate raised an exception")
            finally:
                self._end(actor)

        with self._changed:
            self._open[actor] += 1
        if not self._workers.in_thread(call):
            self._end(actor)

    def _end(self, actor: str) -> None:
        with self._changed:
            self._open[actor] -= 1
            if not self._open[actor]:
                del self._open[actor]
            self._changed.notify_all()

    async def wait_for(self, actor: str) -> None:
        """Returns when an actor may be activated. An async hook needs the event loop meanwhile."""
        if actor not in self._open:
            return
        if running_loop():
            await start_in_thread(self._workers, lambda: self._block_for(actor))
        else:
            self._block_for(actor)

    def _block_for(self, actor: str) -> None:
        with self._changed:
            if not self._changed.wait_for(lambda: actor not in self._open, _LONGEST_WAIT):
                log.warning(
                    "deactivate of %s has not ended after %d seconds, and the actor is activated again beside it",
                    actor,
                    _LONGEST_WAIT,
                )

    def wait_for_all(self, seconds: float) -> None:
        with self._changed:
            self._changed.wait_for(lambda: not self._open, seconds)
