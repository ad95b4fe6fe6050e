"""Stops the code of a workflow that catches the end of its attempt in a loop, as `except:` does around a wait."""

import asyncio
import logging
import threading

from .._wire.transport import running_loop
from .misuse import log_once

_MOST_REFUSALS = 100  # for one task or thread; each of its nested finally blocks may get one


class Refusals:
    """Counts the errors that tell the tasks and threads of an attempt that it is over."""

    def __init__(self, workflow: str) -> None:
        self.ignored = False  # further waits of the attempt must call wait_for_ever
        self._workflow = workflow
        self._counts: dict[object, int] = {}

    def count(self) -> None:
        caller = asyncio.current_task() if running_loop() else threading.get_ident()
        self._counts[caller] = self._counts.get(caller, 0) + 1
        if self._counts[caller] > _MOST_REFUSALS:
            self.ignored = True
            advice = "catch Exception instead of BaseException, and raise CancelledError again"
            log_once(
                logging.ERROR,
                f"{self._workflow} keeps catching the CancelledError with which Pawl unloads it, and is halted: "
                f"{advice}",
            )


async def wait_for_ever() -> None:
    if loop := running_loop():
        import ctypes  # most programs never come here

        # The task must never be collected, not even at exit: its code would catch GeneratorExit, and spin again.
        ctypes.pythonapi.Py_IncRef(ctypes.py_object(asyncio.current_task()))
        await loop.create_future()
    else:
        threading.Event().wait()
