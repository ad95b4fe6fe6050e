"""Actors by the value of a field that `indexes` of their class names."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import dataclass
from typing import Any, Generic

from .._running.state import public_hints
from .._running.waiting import Work, block, tracked
from .._values.data import at, codec, loose
from .._wire.messages import Message, text
from .actor import A, Actor
from .calls import request


@dataclass(frozen=True)
class Range:
    """A range of values for `find`, from `start` up to but not including `stop`. None leaves that side open."""

    start: object = None
    stop: object = None


@dataclass(frozen=True)
class Found(Generic[A]):
    """One actor that `find` returned, with the `value` of its indexed field.

    To continue the search behind this actor, in any process, pass `cursor` to `find` as `after`.
    """

    id: str
    ref: A
    value: Any
    cursor: str


class _Pages:
    """Reads the hits of a request, with their values decoded as the field's."""

    def __init__(self, cls: type[Actor], field: str, m: Message) -> None:
        self._m = m | {"type": cls.__pawl_type__, "name": text("a field", field)}
        self._codec = codec(public_hints(cls).get(field, Any))
        self.more = True

    async def next(self) -> list[Message]:
        page = await request(dict(self._m))
        self._m["cursor"], self.more = page.get("next"), "next" in page
        return [hit | {"value": at(self._m["name"], self._codec.decode, hit["value"])} for hit in page["items"]]


class Search(Generic[A]):
    """The result of `find`. Iterate over it with `for` or `async for`."""

    def __init__(self, cls: type[A], field: str, m: Message) -> None:
        self._cls, self._field, self._m = cls, field, m

    def _found(self, hit: Message) -> Found[A]:
        return Found(hit["id"], self._cls.ref(hit["id"]), hit["value"], hit["cursor"])

    def __iter__(self) -> Iterator[Found[A]]:
        pages = _Pages(self._cls, self._field, self._m)
        while pages.more:
            yield from map(self._found, block(pages.next(), "async for found in find(...)"))

    async def __aiter__(self) -> AsyncIterator[Found[A]]:
        pages = _Pages(self._cls, self._field, self._m)
        while pages.more:
            for hit in await pages.next():
                yield self._found(hit)


def find(cls: type[A], field: str, value: object, *, after: str | None = None) -> Search[A]:
    """Finds the actors whose field has this value, or a value in a `Range`: `find(Order, "status", "open")`.

    The class must list the field in its option `indexes`. The results are sorted by value, and then by id. Pawl reads
    them in pages of 100, and each page shows the recorded state at one moment.
    """
    m: Message = {"op": "select"}
    if isinstance(value, Range):
        m |= {name: loose("a bound", v) for name, v in (("from", value.start), ("below", value.stop)) if v is not None}
    else:
        m["value"] = loose("the value", value)
    if after:
        m["cursor"] = text("a cursor", after)
    return Search(cls, field, m)


async def _count(cls: type[Actor], field: str) -> dict[Any, int]:
    pages = _Pages(cls, field, {"op": "count"})
    counts: dict[Any, int] = {}
    while pages.more:
        counts |= {hit["value"]: hit["count"] for hit in await pages.next()}
    return counts


def count(cls: type[Actor], field: str) -> dict[Any, int]:
    """Returns how many actors have each value of an indexed field: `count(Order, "status")`.

    In async code, use `acount`.
    """
    return block(_count(cls, field), "await acount(...)")


def acount(cls: type[Actor], field: str) -> Work[dict[Any, int]]:
    """The async form of `count`: returns how many actors have each value of an indexed field."""
    return tracked("acount", _count(cls, field))
