"""A field that grows at its end. The engine keeps its bounds."""

import contextlib
from collections.abc import AsyncIterator, Iterator
from typing import Generic, TypeVar

from .._values.codec import Codec, Mismatch, at, to_record, uncompared
from .._wire.marks import restore
from .._wire.messages import Message
from .context import Try, acting_context, running
from .misuse import misuse
from .run import Run, line_of
from .unreadable import check_entry
from .waiting import Work, block, tracked

T = TypeVar("T")

_PAGE = 256
_PREVIEW_LIMIT = 1 << 20  # the engine cuts a longer text


class Log(Generic[T]):
    """An append-only list as a durable field of an actor: `messages: Log[Message]`.

    Use it instead of a `list` that keeps growing, because appending costs the same at any length. Clients can stream
    the entries with `follow`. Entries have positions from 1, and never change. Async methods read with `alast`,
    `aitems` and `alen`. You cannot assign to the field; use `clear` to empty it.
    """

    def __init__(self, owner: object, name: str, entry: Codec) -> None:
        self._owner, self._name, self._entry = owner, name, entry

    def _run(self) -> Run:
        run = running("a log")
        if run.actor is not self._owner:
            raise misuse("not_in_method", "a log can be used only by the methods of its actor")
        return run

    def append(self, value: T) -> None:
        """Adds an entry at the end. Like any write, it is recorded when the method succeeds."""
        plain = to_record(f"{self._name}[...]", self._entry, value)
        self._run().effect({"op": "append", "map": self._name, "value": plain})

    def trim(self, n: int) -> None:
        """Deletes all but the last n entries.

        One call frees the space of at most 10,000 entries; `trim(0)` frees all.
        """
        self._run().effect({"op": "trim", "map": self._name, "limit": _count("trim", n)})

    def clear(self) -> None:
        """Deletes all entries, as `trim(0)` does. The positions of later entries do not start again at 1."""
        self.trim(0)

    def preview(self, text: str) -> None:
        """In an action: streams provisional text, such as a model's tokens, to the clients that `follow` this log.

        The text is never recorded, and disappears when the attempt fails or the step ends. Text beyond 1 MiB is
        dropped, and readers see `cut`.
        """
        c = acting_context()
        if not c.run or not c.own or c.run.actor is not self._owner:
            raise misuse("not_in_method", "preview works only in an action of the log's actor: call it inside act")
        show(c.run, c.own, self._name, {"map": self._name, "name": c.action}, text)

    async def _read(self, position: int, limit: int) -> Message:
        m = {"op": "entries", "map": self._name, "position": position, "limit": limit}
        page: Message = (await self._run().request(m))["value"]
        return page

    async def _page(self, position: int, end: int | None) -> tuple[list[tuple[int, T]], int | None, int]:
        """Returns entries before end, the position of the next page if there is one, and end."""
        page = await self._read(position, _PAGE)
        end = end or int(page["next"])
        found = [(p, self._decode(p, restore(*v))) for p, *v in page["entries"] if p < end]
        return found, found[-1][0] + 1 if found and found[-1][0] + 1 < end else None, end

    def _decode(self, position: int, recorded: object) -> T:
        try:
            value: T = at(f"{self._name}[{position}]", self._entry.decode, recorded)
        except Mismatch:
            check_entry(self._run(), self._name, self._entry, recorded)  # a renamed field may be the cause
            raise
        if recorded.__class__ in (list, dict):
            with contextlib.suppress(Mismatch):  # a read needs only the decoder
                check_entry(self._run(), self._name, self._entry, recorded, uncompared(self._name, self._entry, value))
        return value

    async def _last(self, n: int) -> list[T]:
        values: list[T] = []
        following, end = -_count("last", n) or None, None
        while following is not None:
            page, following, end = await self._page(following, end)
            values += [value for _, value in page]
        return values

    def last(self, n: int) -> list[T]:
        """Returns the last n entries, oldest first. In async code, use `alast`."""
        return block(self._last(n), f"await self.{self._name}.alast(n)")

    def alast(self, n: int) -> Work[list[T]]:
        """The async form of `last`: returns the last n entries, oldest first."""
        return tracked(f"{self._name}.alast", self._last(n))

    def items(self, first: int = 1) -> Iterator[tuple[int, T]]:
        """Yields (position, entry) pairs from position `first` on.

        It ends with the entry that was last when the iteration started.
        """
        following: int | None = _count("items", first)
        end: int | None = None
        while following is not None:
            instead = f"async for position, entry in self.{self._name}.aitems()"
            page, following, end = block(self._page(following, end), instead)
            yield from page

    async def aitems(self, first: int = 1) -> AsyncIterator[tuple[int, T]]:
        """The async form of `items`: yields (position, entry) pairs for `async for`."""
        following: int | None = _count("aitems", first)
        end: int | None = None
        while following is not None:
            page, following, end = await self._page(following, end)
            for item in page:
                yield item

    def __iter__(self) -> Iterator[T]:
        return (value for _, value in self.items())

    async def _len(self) -> int:
        page = await self._read(0, 0)
        return int(page["next"] - page["first"])

    def __len__(self) -> int:
        return block(self._len(), f"await self.{self._name}.alen()")

    def alen(self) -> Work[int]:
        """The async form of `len(log)`: returns the number of entries."""
        return tracked(f"{self._name}.alen", self._len())


def _count(what: str, n: object) -> int:
    if type(n) is not int or not 0 <= n < 2**53:
        raise TypeError(f"{what} needs an int that is not negative; it is {n!r}")
    return n


def show(run: Run, own: Try, log: str, names: Message, text: str) -> None:
    """Sends a preview of an action's attempt. `names` are the members that name the log and the action."""
    if not isinstance(text, str):  # pyright: ignore[reportUnnecessaryIsInstance]
        raise TypeError(f"a preview must be a str; it is {text!r}")
    text = own.halves.pop(log, "") + text[:_PREVIEW_LIMIT]
    if "\ud800" <= text[-1:] <= "\udbff":  # json.loads gives half a character for a chunk that ends inside it
        text, own.halves[log] = text[:-1], text[-1]
    text = text.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "replace")
    if text and not run.over:
        run.writer.add(line_of({"op": "preview", "run": run.message["run"], **names, "turn": own.turn, "text": text}))
        run.writer.flush_soon(alone=False)
