"""The progress of a long action, with which its next try begins."""

import asyncio
import logging
import time
from typing import TypeVar

from .._running.context import Try, acting_context
from .._running.edition import Rules
from .._running.misuse import log_once, misuse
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
    """Returns the message that saves a value, and restarts the progress_timeout of the try."""
    run, action, own = running_try(what)
    run.link.need("progress")
    value = loose("the progress", progress)
    if own.progressed:
        own.progressed()
    return run, {"op": "progress", "name": action, "key": own.key, "turn": own.turn, "value": value}


def _stop_if_over() -> None:
    """Ends the loop of a try that is over. CancelledError passes the `except Exception` that such a loop may have."""
    c = acting_context()
    assert c.run and c.own
    is_over = c.own.ended or c.run.is_over_for(c.own.key)
    if not (c.own.stop or is_over or c.interrupted or time.monotonic() >= c.own.deadline):
        return
    if Rules.PROGRESS_STOPS_TRY.holds():
        c.own.stopped = True
        raise asyncio.CancelledError
    advice = "ask cancelled() in its loop, or declare pawl.edition(3), in which the save raises"
    log_once(
        logging.WARNING, f'the action "{c.action}" of {c.run.name} saves progress after the end of its try: {advice}'
    )


def save_progress(progress: object) -> None:
    """In an action: records how far it has come, as data of at most 64 KiB.

    Its next try has the same key, and gets the value from `saved_progress`. It waits for nothing, so a crash can lose
    the newest values: see `commit_progress`.

    An action that has saved progress has had an effect. So a Failure leaves it in doubt, with its undo, its key and
    its progress.

    It raises CancelledError after a cancel, a time-out of the try or a lost connection. It sends the value
    first, since that may be the id of a paid job.
    """
    run, message = _saving("save_progress", progress)
    run.link.notify(run, message)
    _stop_if_over()


def commit_progress(progress: object) -> Done:
    """Is `save_progress`, but returns when no crash can lose the value. In async code, await it."""
    run, message = _saving("commit_progress", progress)

    async def work() -> None:
        try:
            await run.link.request(message, run)
        finally:
            _stop_if_over()

    return Done("commit_progress", work())


def saved_progress(of: type[T]) -> T | None:
    """In an action: returns the progress that its earlier tries have saved last, or None.

    If the value does not fit the type, or would lose a member, the invocation is parked.
    """
    return _decoded("its saved progress", running_try("saved_progress")[2].saved, of)


def undone_progress(of: type[T]) -> T | None:
    """In an undo function, or in an action of another undo: returns the progress that the undone action has saved last.

    That may be the id of a job to stop. It is None if that action has saved nothing, or has returned a value.
    `saved_progress` has the undo's own progress. If the value does not fit the type, or since edition 2 would lose a
    member, the undo is parked.
    """
    run = running_try("undone_progress")[0]
    run.link.need("undone_progress")
    return _decoded("the progress of the undone action", run.message.get("progress"), of)


def _decoded(what: str, saved: object, of: type[T]) -> T | None:
    decoder = at("the type of the progress", codec, of)
    try:
        progress: T | None = None if saved is None else at(what, decoder.decode, saved)
    except Exception as e:
        raise ActionFault(str(e)) from e
    for lost in lost_by("progress", decoder, saved, progress) if Rules.WHOLE_READINGS.holds() else ():
        raise ActionFault(f"{lost.path} is saved, but its type lacks that member: restore the field")
    return progress
