"""Replays the runs of workflows on the code of this process, without any effect."""

import contextlib
import itertools
import os
import tempfile
from collections.abc import Generator, Sequence
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any, Literal

from .._calls.actor import Actor
from .._calls.link import Link
from .._calls.process import link, missing_directory
from .._calls.undo import UndoFunction
from .._calls.workflow import Workflow
from .._running.method import WORKFLOW
from .._running.run import log
from .._running.state import Type
from .._running.waiting import block
from .._running.wakers import watch_pools
from .._wire.messages import Message
from .._wire.transport import child
from .slips.search import Search

_OBSERVED_REPLAYS = 100  # of each workflow: the search for mistakes makes a replay several times slower
_numbers = itertools.count(1)


@dataclass(frozen=True)
class Verdict:
    """One group of runs in a `Rehearsal`: the `count` runs of a workflow that would behave alike on the new code.

    `forecast` says what they would do. For example, "goes_on" means that they continue, and "differs" that the code
    does not match their recorded steps. `example` is the id of one of them.
    """

    workflow: str
    forecast: Literal["goes_on", "new_step", "differs", "parks", "fails", "stalls", "unknown"]
    parked: bool  # the runs are parked, and would do this after a resume
    added: list[str]  # the new steps that they would run late, at points that they have already passed
    step: str  # the step that does not match, or else the last step before an error
    reason: str
    count: int
    example: str  # the id of one of the runs
    detail: str  # the two inputs or the error of that run; keep it out of logs


@dataclass(frozen=True)
class Rehearsal:
    """The result of `rehearse`: what the existing runs would do if you deployed this code."""

    summary: str  # a line for each workflow with runs
    misfits: list[str]  # the sentences that `check` would return
    verdicts: list[Verdict]
    omitted: int  # the runs that were not replayed, such as those outside of the sample


def rehearse(
    *classes: type[Actor] | Workflow[..., Any] | UndoFunction,
    sample: int = 0,
    file: str | os.PathLike[str] | None = None,
    ignore: Sequence[str] = (),
) -> Rehearsal:
    """Shows what your open and parked runs would do on this code, before you deploy it.

    It replays each run up to its current step. No action is executed, and no run changes.

    - sample: replays at most this many open runs of each workflow, and as many parked ones. Default: all.
    - file: a file that `pawl invocations save` wrote. Only the run in that file is replayed, and your engine is not
      used.
    - ignore: the workflows ("order") and steps ("order.audit") that you changed on purpose.
    """
    request: Message = {"op": "rehearse", "sample": str(sample), "ignore": list(ignore)}
    if file is not None:
        request["file"] = Path(file).read_text("utf-8", "replace")
    with reading_link() if file is None else _temporary_link() as own:
        found = request_with_code(own, [Type(cls) for cls in classes], request)
    verdicts = [Verdict(**{f.name: v[f.name] for f in fields(Verdict)}) for v in found["verdicts"]]
    return Rehearsal(found["summary"], found["misfits"], verdicts, found["omitted"])


def request_with_code(own: Link, types: list[Type], request: Message) -> Any:
    """Returns the answer to a request that describes types. The engine may run their workflows meanwhile.

    The misfits of the answer begin with the mistakes of those workflows.
    """
    if any(WORKFLOW in t.methods for t in types):
        watch_pools()
    search = Search(types, _OBSERVED_REPLAYS)
    own.rehearsals[number := next(_numbers)] = {t.name: t for t in types}
    described = request | {"types": {t.name: t.description for t in types}, "rehearsal": number}
    found = block(own.request(described), f"await asyncio.to_thread(pawl.{request['op']}, ...)")["value"]
    del own.rehearsals[number]  # after an interrupt, further runs may come
    return found | {"misfits": [*search.findings.errors(), *found["misfits"]]}


def reading_link() -> contextlib.AbstractContextManager[Link]:
    """Returns the link of the process, or a link to an empty engine in place of a data directory that does not exist."""
    if directory := missing_directory():
        log.warning(
            "the data directory %s does not exist, so there is nothing to check: is that the application's engine?",
            directory,
        )
        return _temporary_link()
    return contextlib.nullcontext(link())


@contextlib.contextmanager
def _temporary_link() -> Generator[Link]:
    """Yields a link to an empty engine."""
    with tempfile.TemporaryDirectory(prefix="pawl-", ignore_cleanup_errors=True) as directory:
        own = Link(lambda: child([], PAWL_ENGINE=directory, PAWL_OUTBOX="", PAWL_EMBED_TEMPORARY="1"))
        own.start()
        try:
            yield own
        finally:
            own.leave(0)
            own.closed.wait()
