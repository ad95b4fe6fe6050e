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


@dataclass(frozen=True)
class RunInfo:
    """A summary of one run, as `Workflow.runs` returns it. `status` and `why` are as in `Status`."""

    id: str
    status: str
    why: str
    labels: dict[str, str]
    """The labels from `set_label`, and those that `with_label` gave its start, except the trace context."""
    at: list[str]
    """The steps that the run is executing or waiting at. For a parked or failed run: where it stopped."""
    release: str
    """The version of your application that started the run."""
    created: datetime
    ended: datetime | None = None


@dataclass(frozen=True)
class StepInfo:
    """A step of a run, as `Workflow.steps` returns it."""

    name: str
    """The step's name, such as "remind". The second step with that name is "remind#2"."""
    kind: str
    """One of action, call, tell, offer, schedule, cancel, delegate, sleep and question."""
    status: str
    """One of queued, running, waiting, retrying, parked, done, failed and canceled."""
    began: datetime
    ended: datetime | None = None
    until: datetime | None = None
    """When an open sleep ends, when an open wait for an event expires, or when an action is next retried."""
    id: str = ""
    """The idempotency key of an action, or the invocation id of a call, a tell or a child."""
    input: Any = None
    """The input as plain JSON, if it has at most 120 bytes. Otherwise `excerpt` has its beginning."""
    excerpt: str = ""
    value: Any = None
    """The result as plain JSON, if it has at most 4 KiB. Otherwise `size` has its length in bytes."""
    size: int = 0
    error: str = ""
    doubt: bool = False
    """True if the action has no result, and may or may not have taken effect."""
    tries: int = 0
    progress: Any = None
    """For an action without a result: its last `save_progress` value, as plain JSON of up to 4 KiB."""


T = TypeVar("T", bound=RunInfo | StepInfo)
_TIMES = ("created", "began", "ended", "until")


async def operate(name: str, arguments: Message) -> Any:
    """Calls a function of operators in the engine."""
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
    """Returns the input of a list. A workflow records its text, so the order of the fields must stay."""
    given = {name: _condition(name, value) for name, value in conditions.items() if value is not None}
    wanted = {key: text(f"the label {key}", value) for key, value in (labels or {}).items()}
    return {"workflow": workflow, "labels": wanted, "limit": limit, **given}


def runs_of(arguments: Message) -> Work[list[RunInfo]]:
    return tracked("aruns", _list(RunInfo, "runs", arguments))


def steps_of(workflow: str, id: str) -> Work[list[StepInfo]]:
    return tracked("asteps", _list(StepInfo, "steps", {"workflow": workflow, "id": text("the id of a run", id)}))


def set_label(key: str, value: str | None) -> None:
    """In a workflow: sets a label by which you can find this run, as in `order.runs(labels={"customer": "ann"})`.

    None or "" removes the label. Setting a label is not a step, so you can add the call while runs are open. Unlike
    `with_label`, the label is not passed on to the code that the run calls. A run may use 32 keys, and a key or a value
    may have 256 bytes.
    """
    run = maybe_running("set_label")
    if run is None or not run.is_workflow:
        raise misuse(
            "bad_method",
            "set_label works only in a workflow. To find actors, list a field in the class's option indexes, and "
            "use pawl.find",
        )
    given = "" if value is None or value == "" else text(f"the label {key}", value)
    run.effect({"op": "label", "name": text("the key of a label", key), "text": given})
