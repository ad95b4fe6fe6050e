"""The erasure of a person's data."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from .._running.waiting import Work, block, tracked
from .._wire.messages import Message, text
from .actor import Actor
from .calls import WorkflowRef
from .in_transaction import refuse_in_transaction
from .runs import read

type _Named = Actor | WorkflowRef[..., Any]


@dataclass(frozen=True)
class Erased:
    """What `erase` has erased, or in a dry run would erase."""

    invocations: int
    """The number of runs, calls and undos."""
    runs: list[tuple[str, str]]
    """The workflow and the id of each run, children included."""
    open: list[tuple[str, str]]
    """Those of `runs` that had not ended."""
    files_by: datetime | None
    """The time by which a running engine has removed the data from its files.

    It is None in a dry run, if nothing was selected, and on PostgreSQL or Kafka.
    """


def erase(*, labels: Mapping[str, str] | None = None, actors: Iterable[_Named] = (), dry_run: bool = False) -> Erased:
    """Erases the runs that have all of some labels, and a list of actors: `erase(labels={"customer": "ann"})`.

    It cancels the open runs and waits for their undos. Then it removes the runs, with their children, calls and undos,
    from all lists, histories and later backups, and overwrites the results that `transact` has stored for them. Each
    of `actors`, such as `Customer.ref("ann")`, loses its state and its invocations.

    It raises `bad_payload` without a label or an actor, or for an empty label. After any other error or a crash, call
    it again. With `dry_run` it changes nothing. A workflow must call it in an action.
    """
    return block(aerase(labels=labels, actors=actors, dry_run=dry_run), "await pawl.aerase(...)")


def aerase(
    *, labels: Mapping[str, str] | None = None, actors: Iterable[_Named] = (), dry_run: bool = False
) -> Work[Erased]:
    """The async form of `erase`: erases the runs with some labels, and a list of actors."""
    selection: Message = {
        "labels": {key: text(f"the label {key}", value) for key, value in (labels or {}).items()},
        "actors": [_name_of(actor) for actor in actors],
        "dry_run": bool(dry_run),
    }
    if not dry_run:
        refuse_in_transaction("erase")
    return tracked("aerase", _erase(selection))


def _name_of(actor: _Named) -> Message:
    if not hasattr(actor, "__pawl_type__") or isinstance(actor, type):
        raise TypeError(f"erase needs a list of references, such as [Customer.ref(id)]; it has {actor!r}")
    return {"type": actor.__pawl_type__, "id": actor.id}


async def _erase(selection: Message) -> Erased:
    done = await read("erase", selection)
    runs, still_open = ([(run["type"], run["id"]) for run in done[name]] for name in ("runs", "open"))
    files_by = datetime.fromisoformat(done["files_by"]) if "files_by" in done else None
    return Erased(done["invocations"], runs, still_open, files_by)
