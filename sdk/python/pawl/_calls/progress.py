"""The progress of a long action, with which its next attempt begins."""

import asyncio
import time
from typing import TypeVar

from .._running.context import Try, acting_context
from .._running.misuse import misuse
from .._running.readings import lost_by
from .._running.run import Run
from .._running.waiting import Done
from .._values.data import at, codec, loose
from .._wire.errors import ActionFault
from .._wire.messages import Message

T = TypeVar("T")


def running_try(what: str) -> tuple[Run, str, Try]:
    c = acting_context()
    if not c.run or not c.own:
        raise misuse("not_in_method", f"{what} works only in an action: call it inside act")
    return c.run, c.action, c.own


def _saving(what: str, progress: object) -> tuple[Run, Message]:
    """Returns the message that saves a value, and restarts the progress_timeout of the attempt."""
    run, action, own = running_try(what)
    value = loose("the progress", progress)
    if own.progressed:
        own.progressed()
    return run, {"op": "progress", "name": action, "key": own.key, "turn": own.turn, "value": value}


def _stop_if_over() -> None:
    """Ends the loop of an attempt that is over.

    CancelledError passes the `except Exception` that such a loop may have.
    """
    c = acting_context()
    assert c.run and c.own
    is_over = c.own.ended or c.run.is_over_for(c.own.key)
    if c.own.stop or is_over or c.interrupted or time.monotonic() >= c.own.deadline:
        c.own.stopped = True
        raise asyncio.CancelledError


def save_progress(progress: object) -> None:
    """In a long action: saves a checkpoint (heartbeat) of up to 64 KiB, so that a retry need not start over.

    The next attempt of the action has the same key, and reads the value with `saved_progress`. `save_progress` does not
    wait for the disk, so a crash can lose the latest values. If that matters, use `commit_progress`.

    Saved progress tells Pawl that the action has had an effect. So if the action then raises a Failure, it is in doubt
    (it may or may not have taken effect), and keeps its undo, its key and its progress.

    It raises CancelledError if the invocation was canceled, the attempt timed out, or the connection was lost. It sends
    the value first, because that may be the id of a job that you have paid for.
    """
    run, message = _saving("save_progress", progress)
    run.link.notify(run, message)
    _stop_if_over()


def commit_progress(progress: object) -> Done:
    """Like `save_progress`, but returns only when no crash can lose the value. In async code, await it."""
    run, message = _saving("commit_progress", progress)

    async def work() -> None:
        try:
            await run.link.request(message, run)
        finally:
            _stop_if_over()

    return Done("commit_progress", work())


def saved_progress(of: type[T]) -> T | None:
    """In an action: returns the last value that an earlier attempt passed to `save_progress`, or None.

    `of` is the type of the value. If the saved value does not decode as that type, or the type lacks one of its fields,
    Pawl parks the invocation.
    """
    return _decoded("its saved progress", running_try("saved_progress")[2].saved, of)


def undone_progress(of: type[T]) -> T | None:
    """In an undo: returns the last progress that the action being undone saved, such as the id of a job to stop.

    Call it in an undo function, or inside an action of a method that runs as an undo. It returns None if the original
    action saved nothing, or returned a value. For the undo's own progress, use `saved_progress`.

    Pawl parks the undo if the value does not decode as the type `of`, or if the type lacks one of its fields.
    """
    run = running_try("undone_progress")[0]
    return _decoded("the progress of the undone action", run.message.get("progress"), of)


def _decoded(what: str, saved: object, of: type[T]) -> T | None:
    decoder = at("the type of the progress", codec, of)
    try:
        progress: T | None = None if saved is None else at(what, decoder.decode, saved)
    except Exception as e:
        raise ActionFault(str(e)) from e
    for lost in lost_by("progress", decoder, saved, progress):
        raise ActionFault(f"{lost.path} is saved, but its type lacks that field: restore the field")
    return progress
