"""The entries that the log of an actor or a run has now."""

from collections.abc import AsyncIterator, Iterator
from typing import Any, Generic, TypeVar, overload

from .._running.log import Log
from .._running.waiting import block
from .._values.codec import Codec, at
from .._values.data import codec
from .._wire.marks import restore
from .._wire.messages import Message
from .actor import RemoteLog
from .calls import WorkflowRef, request

T = TypeVar("T")


def log_of(what: str, log: object, of: Any) -> tuple[Codec, Message]:
    """Returns the codec of a log's entries, and the members that name the log."""
    if isinstance(log, RemoteLog):
        return log.entry, {"to": log.to, "map": log.cell}
    if isinstance(log, WorkflowRef):
        return at("the type of the entries", codec, of), {"to": log.to}
    raise TypeError(f"{what} needs a log of a reference: write {what}(Type.ref(id).field) or {what}(workflow.ref(id))")


class Entries(Generic[T]):
    """The result of `read_log`. Iterate over its (position, entry) pairs with `for` or `async for`."""

    def __init__(self, entry: Codec, m: Message) -> None:
        self._entry, self._m = entry, m

    async def _page(self, cursor: str) -> tuple[list[tuple[int, T]], str | None]:
        page = await request(self._m | {"cursor": cursor})
        return [(item["position"], self._value(item)) for item in page["items"]], page.get("next")

    def _value(self, item: Message) -> Any:
        return at(
            f"the entry {item['position']}", self._entry.decode, restore(item.get("value"), item.get("marks", ""))
        )

    def __iter__(self) -> Iterator[tuple[int, T]]:
        cursor: str | None = ""
        while cursor is not None:
            entries, cursor = block(self._page(cursor), "async for position, entry in read_log(...)")
            yield from entries

    async def __aiter__(self) -> AsyncIterator[tuple[int, T]]:
        cursor: str | None = ""
        while cursor is not None:
            entries, cursor = await self._page(cursor)
            for entry in entries:
                yield entry


@overload
def read_log(log: Log[T], first: int = 1) -> Entries[T]: ...
@overload
def read_log(log: WorkflowRef[..., Any], first: int = 1, *, of: type[T]) -> Entries[T]: ...
@overload
def read_log(log: WorkflowRef[..., Any], first: int = 1) -> Entries[Any]: ...
def read_log(log: object, first: int = 1, *, of: Any = Any) -> Entries[Any]:
    """Yields the committed entries of a log from position `first` on: `read_log(Chat.ref(id).messages)`.

    It ends with the entry that was the last one when it began. For the log of a run, pass its reference, and the type
    of its entries as `of`. Clients, methods and actions can use it. A workflow reads a log in an action.
    """
    entry, named = log_of("read_log", log, of)
    if not isinstance(first, int):
        raise TypeError(f"read_log takes the position of the first entry, which is an int, and got {first!r}")
    return Entries(entry, {"op": "read_log", **named, "position": first})
