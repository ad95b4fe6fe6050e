"""Pages of the runs of a workflow, with their inputs and results."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .._running.method import Method, method_of
from .._running.raised import exception_of
from .._values.data import at
from .._wire.messages import Message
from .._wire.reading import messages_of
from .runs import RunInfo, info_of, read


@dataclass(frozen=True)
class ListedRun(RunInfo):
    """A run in a `RunPage`. `input`, `result` and `error` are set only if you passed `values=True`."""

    input: Any = None
    """The input of the start, or of the last tail call. An ended run has it until the run leaves the history."""
    result: Any = None
    error: Exception | None = None
    """The error with which the run ended or was parked."""
    unreadable: str = ""
    """Says why the input or the result cannot be decoded, and is therefore None."""


@dataclass(frozen=True)
class RunPage:
    """One page of runs, as `Workflow.page` returns it."""

    runs: list[ListedRun]
    next: str | None
    """Pass it as `cursor` to get the next page. It is None on the last page, and is safe in a URL."""


def _values(item: Message, method: Method) -> Message:
    """Returns the decoded fields of a ListedRun."""
    if "values" not in item:
        return {}
    [m] = messages_of(item["values"].encode())
    found: Message = {"error": exception_of(m["error"], None, is_of_action=False)} if "error" in m else {}
    for field, member, kind in ("input", "input", method.parameter_codec), ("result", "value", method.result):
        try:
            found[field] = at(field, kind.decode, m[member]) if member in m else None
        except Exception as e:  # noqa: BLE001 - the validator of a class may raise anything
            found.setdefault("unreadable", str(e) or repr(e))
    return found


async def page_of(function: Callable[..., Any], selected: Message, cursor: str | None, values: bool) -> RunPage:
    method = method_of(function, True)
    page = await read("page", selected | {"cursor": cursor, "values": values})
    return RunPage([info_of(ListedRun, item | _values(item, method)) for item in page["runs"]], page.get("next"))
