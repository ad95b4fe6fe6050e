"""Lists, pauses, triggers and backfills schedules. A workflow records a list, and does the rest in an action."""

import os
from dataclasses import dataclass, fields
from datetime import datetime, timedelta
from typing import Any

from .._running.waiting import Done, Work, block, tracked
from .._values.data import codec
from .._wire.messages import Message, stamp, text
from .actor import Actor
from .calls import WorkflowRef
from .in_transaction import refuse_in_transaction
from .runs import read
from .schedule import Overlap
from .sending import sending
from .workflow import Workflow


@dataclass(frozen=True)
class ScheduleInfo:
    """One schedule, as `schedules` returns it."""

    id: str
    """The id of the actor or the workflow reference on which the schedule was set."""
    name: str
    paused: bool
    overlap: Overlap
    next: datetime | None = None
    """When the next firing is due; None during a pause."""
    last: datetime | None = None
    every: timedelta | None = None
    cron: str = ""
    """For calendar months it has the form "@every 1 months from 2027-01-31T09:00:00"."""
    zone: str = ""
    within: timedelta | None = None


@dataclass(frozen=True)
class Backfilled:
    """The result of `backfill_schedule`: the ids of the runs that it `started`, and of those that it `found` existing.

    Both lists have the earliest firing first.
    """

    started: list[str]
    found: list[str]


async def _operate(operation: str, arguments: Message) -> Any:
    return await read(operation, arguments)


def _address(actor: Actor | WorkflowRef[..., Any]) -> list[str]:
    if not isinstance(getattr(actor, "id", None), str):
        raise TypeError(f"a schedule belongs to a reference such as report.ref(id), not to {actor!r}")
    return [actor.__pawl_type__, actor.id]


def _named(name: str, actor: Actor | WorkflowRef[..., Any]) -> Message:
    return {"to": _address(actor), "name": text("the name of a schedule", name)}


def _info_of(item: Message) -> ScheduleInfo:
    known = {f.name: item[f.name] for f in fields(ScheduleInfo) if f.name in item}
    known |= {name: codec(datetime).decode(item[name]) for name in ("next", "last") if name in item}
    known |= {name: timedelta(seconds=float(item[name])) for name in ("every", "within") if name in item}
    return ScheduleInfo(**known)


async def _list(selection: Message) -> list[ScheduleInfo]:
    found: list[ScheduleInfo] = []
    while True:
        page = await _operate("schedules", selection)
        found += map(_info_of, page["schedules"])
        if "next" not in page:
            return found
        selection = selection | {"cursor": page["next"]}


def schedules(of: Actor | WorkflowRef[..., Any] | Workflow[..., Any]) -> list[ScheduleInfo]:
    """Lists the schedules of one actor or workflow id, or all schedules of a workflow, sorted by id and name."""
    return block(aschedules(of), "await pawl.aschedules(...)")


def aschedules(of: Actor | WorkflowRef[..., Any] | Workflow[..., Any]) -> Work[list[ScheduleInfo]]:
    """The async form of `schedules`: lists the schedules of a reference or of a workflow."""
    if isinstance(of, Workflow):
        return tracked("aschedules", _list({"type": of.name}))
    type_name, id = _address(of)
    return tracked("aschedules", _list({"type": type_name, "id": id}))


def pause_schedule(name: str, actor: Actor | WorkflowRef[..., Any]) -> Done:
    """Stops a schedule from firing until `unpause_schedule`. Calling `schedule` again does not end the pause.

    It raises the error `not_found` if there is no such schedule. In async code, await it.
    """
    work = _operate("pause_schedule", _named(name, actor) | {"paused": True})
    return Done("pause_schedule", sending("pause_schedule", work))


def unpause_schedule(name: str, actor: Actor | WorkflowRef[..., Any]) -> Done:
    """Resumes a paused schedule from its next due time. In async code, await it."""
    work = _operate("pause_schedule", _named(name, actor) | {"paused": False})
    return Done("unpause_schedule", sending("unpause_schedule", work))


def trigger_schedule(name: str, actor: Actor | WorkflowRef[..., Any], *, key: str | None = None) -> str:
    """Fires a schedule now, even if it is paused.

    Returns the id of the run, or "" if the schedule calls an actor's method.

    The schedule's `overlap` and limits still apply. Triggers with the same `key` fire only once, so pass a key from
    code that may be retried, such as an action.
    """
    return block(atrigger_schedule(name, actor, key=key), "await pawl.atrigger_schedule(...)")


def atrigger_schedule(name: str, actor: Actor | WorkflowRef[..., Any], *, key: str | None = None) -> Work[str]:
    """The async form of `trigger_schedule`: fires a schedule now."""
    key = os.urandom(16).hex() if key is None else text("the key of a trigger", key)
    refuse_in_transaction("trigger_schedule")
    return tracked("atrigger_schedule", _operate("trigger_schedule", _named(name, actor) | {"key": key}))


def backfill_schedule(
    name: str, actor: WorkflowRef[..., Any], start: datetime, until: datetime, *, repeat: bool = False
) -> Backfilled:
    """Starts the runs that a workflow's schedule would have fired from `start` up to, but not including, `until`.

    Use it to catch up after a pause. A firing that already has a run is left out, unless that run was skipped, or was
    canceled before it started.

    It raises the error `bad_payload`, and starts nothing, if the range has a firing in the future, more than 1,000
    firings, or a firing that may have run before: its run was purged or is older than the workflow's `keep`, or the
    schedule had other times then. With `repeat`, such a firing runs again.
    """
    return block(abackfill_schedule(name, actor, start, until, repeat=repeat), "await pawl.abackfill_schedule(...)")


def abackfill_schedule(
    name: str, actor: WorkflowRef[..., Any], start: datetime, until: datetime, *, repeat: bool = False
) -> Work[Backfilled]:
    """The async form of `backfill_schedule`: starts the runs for a past range of a schedule."""
    refuse_in_transaction("backfill_schedule")
    times = {"from": _end_of_range(start), "until": _end_of_range(until)}
    arguments = _named(name, actor) | times | {"key": os.urandom(16).hex()}
    if repeat:
        arguments["repeat"] = True
    return tracked("abackfill_schedule", _backfill(arguments))


def _end_of_range(time: object) -> str:
    if not isinstance(time, datetime):
        raise TypeError(f"the range of a backfill needs two datetimes with a time zone; it has {time!r}")
    return stamp(time)


async def _backfill(arguments: Message) -> Backfilled:
    done = await _operate("backfill_schedule", arguments)
    return Backfilled(done["started"], done["found"])
