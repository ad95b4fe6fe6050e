"""Passes a cancel on to the code of an action."""

import asyncio
import contextlib
from collections.abc import Generator

from .._wire.errors import PawlError
from .._wire.transport import running_loop
from .run import Run


@contextlib.contextmanager
def interruptible(run: Run) -> Generator[None, None, None]:
    """Lets a cancel end the task while it is in an action. The method gets an error of Pawl, and its task goes on."""
    loop = running_loop()
    task = asyncio.current_task() if loop else None
    delivered = False

    def interrupt() -> None:
        nonlocal delivered
        if task and not delivered and interrupt in run.interrupts:
            delivered = task.cancel()

    run.interrupts.append(interrupt)
    if loop and run.interrupted:
        loop.call_soon(interrupt)
    try:
        yield
    except asyncio.CancelledError:
        if run.over or not (delivered or (run.interrupted and not task)):
            raise
        raise PawlError("canceled", "the action was interrupted") from None
    finally:
        run.interrupts.remove(interrupt)
        if delivered and (uncancel := getattr(task, "uncancel", None)):  # from Python 3.11
            uncancel()


def interrupt_actions(run: Run) -> None:
    """Runs on the loop of the method."""
    for interrupt in list(run.interrupts):
        interrupt()
