from collections.abc import AsyncIterator, Iterator
from typing import Any, Generic, TypeVar, cast, overload

from .._values.codec import Mismatch, to_record, uncompared
from .._values.copies import Copies
from .._values.data import Codec, at
from .._wire.marks import restore
from .._wire.messages import Message, text
from .context import running
from .misuse import misuse
from .run import Run
from .unreadable import check_entry
from .waiting import Work, block, tracked

K = TypeVar("K")
V = TypeVar("V")
D = TypeVar("D")

_PAGE = 256
_PAGE_BYTES = 4 << 20
_ABSENT = object()


class Map(Generic[K, V]):
    """A dictionary as a durable field of an actor, which can be larger than memory: `seats: Map[str, Seat]`.

    Unlike a `dict` field, Pawl reads and writes its entries one at a time. A read returns a copy, so after you change a
    value, assign it again: `self.seats[id] = seat`. Async methods read with `aget` and `aitems`. You cannot assign to
    the field itself; use `clear` to empty it.
    """

    def __init__(self, owner: object, name: str, key: Codec, value: Codec, numbers: bool) -> None:
        self._owner, self._name, self._key, self._value, self._numbers = owner, name, key, value, numbers

    def _run(self) -> "Run":
        run = running("a map")
        if run.actor is not self._owner:
            raise misuse("not_in_method", "a map can be used only by the methods of its actor")
        return run

    def _about(self, op: str, key: K) -> Message:
        return {"op": op, "map": self._name, "key": text("a key", at("the key", self._key.encode, key))}

    def __setitem__(self, key: K, value: V) -> None:
        m, plain = self._about("put", key), to_record(f"{self._name}[{key!r}]", self._value, value)
        self._write(m | {"value": plain}).watch(self._name, m["key"], self._value, value, plain)

    def __delitem__(self, key: K) -> None:
        self._write(self._about("remove", key))

    def clear(self) -> None:
        """Deletes all entries. Like any write, it is recorded when the method succeeds."""
        self._write({"op": "clear", "map": self._name})

    def _copies(self) -> Copies:
        run = self._run()
        run.copies = run.copies or Copies()
        return run.copies

    def _write(self, m: Message) -> Copies:
        self._run().effect(m)
        self._copies().write(self._name, m.get("key"))
        return self._copies()

    def _read(self, key: str, recorded: Any) -> Any:
        path, run = f"{self._name}[{key!r}]", self._run()
        try:
            value = at(path, self._value.decode, recorded)
        except Mismatch:
            check_entry(run, self._name, self._value, recorded)  # a renamed field may be the cause
            raise
        if recorded.__class__ in (list, dict):
            plain = uncompared(path, self._value, value)
            check_entry(run, self._name, self._value, recorded, plain)
            self._copies().watch(self._name, key, self._value, value, plain)
        return value

    async def _get(self, key: K, default: Any) -> Any:
        reply = await self._run().request(m := self._about("get", key))
        return self._read(m["key"], reply["value"]) if "value" in reply else default

    @overload
    def get(self, key: K) -> V | None: ...
    @overload
    def get(self, key: K, default: D) -> V | D: ...
    def get(self, key: K, default: Any = None) -> Any:
        """Returns a copy of the value for this key, or `default`. In async code, use `aget`."""
        return block(self._get(key, default), f"await self.{self._name}.aget(key)")

    def aget(self, key: K) -> Work[V | None]:
        """The async form of `get`: returns a copy of the value for this key, or None."""
        return tracked(f"{self._name}.aget", self._get(key, None))

    def __contains__(self, key: K) -> bool:
        return self.get(key, _ABSENT) is not _ABSENT

    def __getitem__(self, key: K) -> V:
        if (value := self.get(key, _ABSENT)) is _ABSENT:
            raise KeyError(key)
        return cast(V, value)

    def __iter__(self) -> Iterator[K]:
        return (key for key, _ in self.items())

    async def _page(self, first: str) -> tuple[list[tuple[K, V]], str | None]:
        m: Message = {"op": "scan", "map": self._name, "key": first, "limit": _PAGE, "bytes": _PAGE_BYTES}
        answer = await self._run().request(m | {"numbers": True} if self._numbers else m)
        found = answer["value"]
        page = [(self._key.decode(k), self._read(k, restore(*value))) for k, *value in found]
        return page, found[-1][0] + "\0" if len(found) == _PAGE or "more" in answer else None

    def items(self, first: str | int = "") -> Iterator[tuple[K, V]]:
        """Yields (key, value) pairs in key order, from `first` on.

        Integer keys sort by value, and others by their bytes.
        """
        following: str | None = str(first)
        while following is not None:
            page, following = block(self._page(following), f"async for key, value in self.{self._name}.aitems()")
            yield from page

    async def aitems(self, first: str | int = "") -> AsyncIterator[tuple[K, V]]:
        """The async form of `items`: yields (key, value) pairs for `async for`."""
        following: str | None = str(first)
        while following is not None:
            page, following = await self._page(following)
            for entry in page:
                yield entry
