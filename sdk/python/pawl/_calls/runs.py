"""The runs of a workflow, their labels and their steps."""

from collections.abc import Mapping
from contextlib import nullcontext
from dataclasses import dataclass, fields
from datetime import datetime
from typing import Any, TypeVar

from .._running.context import context, leave_action, maybe_running, outside
from .._running.misuse import misuse
from .._running.waiting import Work, tracked
from .._values.data import codec
from .._wire.messages import Message, stamp, text
from .calls import request
from .process import link


@dataclass(frozen=True)
class RunInfo:
    """A run that `Workflow.runs` has found. Status and why are those of a `Status`."""

    id: str
    status: str
    why: str
    labels: dict[str, str]
    """Those of `set_label`, and those of its start (`with_label`) without the trace context."""
    at: list[str]
    """The steps at which it works or waits. Of a parked or failed run: where it has stopped."""
    release: str
    """The version of the application that has begun it."""
    created: datetime
    ended: datetime | None = None


@dataclass(frozen=True)
class StepInfo:
    """A step of a run, as `Workflow.steps` returns it."""

    name: str
    """Such as "remind", and "remind#2" when the name comes again."""
    kind: str
    """One of action, call, tell, offer, schedule, cancel, delegate, sleep and question."""
    status: str
    """One of queued, running, waiting, retrying, parked, done, failed and canceled."""
    began: datetime
    ended: datetime | None = None
    until: datetime | None = None
    """The end of an open sleep, the expiry of an open question, or the next try of an action."""
    id: str = ""
    """The idempotency key of an action, or the invocation of a call, a tell or a delegate."""
    input: Any = None
    """Plain JSON of up to 120 bytes. Excerpt has the beginning of a longer input."""
    excerpt: str = ""
    value: Any = None
    """Plain JSON of up to 4 KiB. Size has the bytes of a longer result."""
    size: int = 0
    error: str = ""
    doubt: bool = False
    """The action has no result, and may have happened."""
    tries: int = 0
    progress: Any = None
    """What an action without a value has saved last with `save_progress`, as plain JSON of up to 4 KiB."""


T = TypeVar("T", bound=RunInfo | StepInfo)
_TIMES = ("created", "began", "ended", "until")


async def operate(name: str, arguments: Message) -> Any:
    """Calls a function of operators in the engine."""
    link().need("operate")
    return await request({"op": "operate", "name": name, "input": arguments})


async def read(name: str, arguments: Message) -> Any:
    """Is `operate` for a list, which an action reads as a client does."""
    in_action = context.get().action and not leave_action()
    with outside() if in_action else nullcontext():
        return await operate(name, arguments)


def info_of(cls: type[T], item: Message) -> T:
    known, time = {f.name for f in fields(cls)}, codec(datetime).decode
    return cls(**{k: time(v) if k in _TIMES else v for k, v in item.items() if k in known})


async def _list(cls: type[T], name: str, arguments: Message) -> list[T]:
    return [info_of(cls, item) for item in await read(name, arguments)]


def _condition(name: str, value: object) -> str:
    if name not in ("since", "until"):
        return text(f"the filter {name}", value)
    if not isinstance(value, datetime):
        raise TypeError(f"the filter {name} must be a datetime with a time zone; it is {value!r}")
    return stamp(value)


def filter_of(workflow: str, labels: Mapping[str, str] | None, limit: int, **conditions: object) -> Message:
    """Returns the input of a list. A workflow records its text, so the order of the members must stay."""
    given = {name: _condition(name, value) for name, value in conditions.items() if value is not None}
    wanted = {key: text(f"the label {key}", value) for key, value in (labels or {}).items()}
    return {"workflow": workflow, "labels": wanted, "limit": limit, **given}


def runs_of(arguments: Message) -> Work[list[RunInfo]]:
    return tracked("aruns", _list(RunInfo, "runs", arguments))


def steps_of(workflow: str, id: str) -> Work[list[StepInfo]]:
    return tracked("asteps", _list(StepInfo, "steps", {"workflow": workflow, "id": text("the id of a run", id)}))


def set_label(key: str, value: str | None) -> None:
    """Sets a label of the present run of a workflow, by which lists find the run. None or "" removes the label.

    A label is no step, so a release may add it for open runs. Unlike `with_label` it is not passed on. A run may use
    32 keys, and a key or a value has at most 256 bytes.
    """
    run = maybe_running("set_label")
    if run is None or not run.is_workflow:
        raise misuse("bad_method", "set_label works only in a workflow: an actor is found by an index")
    run.link.need("operate")
    given = "" if value is None or value == "" else text(f"the label {key}", value)
    run.effect({"op": "label", "name": text("the key of a label", key), "text": given})
