"""Actors by the values of the fields that `indexes` of their class names."""

import dataclasses
import json
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Generic

from .._running.state import field_codec, public_hints
from .._running.waiting import Work, block, tracked
from .._values.data import at, codec, loose
from .._values.index import equalities
from .._wire.marks import restored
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
    """One actor that `find` returned, with the `value` of the searched field.

    `fields` has the fields that `find` has named. One that the actor has not stored is None.

    To continue the search behind this actor, in any process, pass `cursor` to `find` as `after`.
    """

    id: str
    ref: A
    value: Any
    cursor: str
    fields: Mapping[str, Any] = dataclasses.field(default_factory=dict, hash=False)


class _Pages:
    """Reads the hits of a request, with their values decoded as the field's."""

    def __init__(self, cls: type[Actor], field: str, m: Message) -> None:
        self._m = m | {"type": cls.__pawl_type__, "name": text("a field", field)}
        hints = public_hints(cls)
        self._codec = codec(hints.get(field, Any))
        self._fields = {name: field_codec(cls, name, hints.get(name, Any)) for name in m.get("fields", ())}
        self.more = True

    async def next(self) -> list[Message]:
        page = await request(dict(self._m))
        self._m["cursor"], self.more = page.get("next"), "next" in page
        return [hit | {"value": self._value(hit), "fields": self._fields_of(hit)} for hit in page["items"]]

    def _value(self, hit: Message) -> Any:
        return None if hit["value"] is None else at(self._m["name"], self._codec.decode, hit["value"])

    def _fields_of(self, hit: Message) -> Message:
        state = restored(json.loads(hit["values"]))["state"] if "values" in hit else {}
        return {
            name: at(f"{self._m['type']}/{hit['id']}.{name}", field.decode, state[name]) if name in state else None
            for name, field in self._fields.items()
        }


class Search(Generic[A]):
    """The result of `find`. Iterate over it with `for` or `async for`."""

    def __init__(self, cls: type[A], field: str, m: Message) -> None:
        self._cls, self._field, self._m = cls, field, m

    def _found(self, hit: Message) -> Found[A]:
        return Found(hit["id"], self._cls.ref(hit["id"]), hit["value"], hit["cursor"], hit["fields"])

    def __iter__(self) -> Iterator[Found[A]]:
        pages = _Pages(self._cls, self._field, self._m)
        while pages.more:
            yield from map(self._found, block(pages.next(), "async for found in find(...)"))

    async def __aiter__(self) -> AsyncIterator[Found[A]]:
        pages = _Pages(self._cls, self._field, self._m)
        while pages.more:
            for hit in await pages.next():
                yield self._found(hit)


def _request(op: str, where: Mapping[str, object] | None) -> Message:
    return {"op": op, "having": equalities(where)} if where else {"op": op}


def find(
    cls: type[A],
    field: str,
    value: object,
    *,
    where: Mapping[str, object] | None = None,
    descending: bool = False,
    fields: Sequence[str] = (),
    after: str | None = None,
) -> Search[A]:
    """Finds the actors whose field has this value, or a value in a `Range`: `find(Order, "status", "open")`.

    The class must list the field in its option `indexes`. The results are sorted by the field, by the later fields of
    its index, and then by id. Pawl reads them in pages of 100, and each page shows the recorded state at one moment.

    - where: a value for each condition of an `Index`, and for each of its fields before this one.
    - descending: reverses the order.
    - fields: up to 32 durable fields that each result has, with or without an index. They are read as they are stored.
    - after: the `cursor` of the result behind which the search continues, in either direction.
    """
    m = _request("select", where)
    if descending:
        m["descending"] = True
    if fields:
        m["fields"] = [text("a field", name) for name in ([fields] if isinstance(fields, str) else fields)]
    if isinstance(value, Range):
        m |= {name: loose("a bound", v) for name, v in (("from", value.start), ("below", value.stop)) if v is not None}
    else:
        m["value"] = loose("the value", value)
    if after:
        m["cursor"] = text("a cursor", after)
    return Search(cls, field, m)


async def _count(cls: type[Actor], field: str, where: Mapping[str, object] | None) -> dict[Any, int]:
    pages = _Pages(cls, field, _request("count", where))
    counts: dict[Any, int] = {}
    while pages.more:
        counts |= {hit["value"]: hit["count"] for hit in await pages.next()}
    return counts


def count(cls: type[Actor], field: str, *, where: Mapping[str, object] | None = None) -> dict[Any, int]:
    """Returns how many actors have each value of an indexed field: `count(Order, "status")`.

    `where` is that of `find`. In async code, use `acount`.
    """
    return block(_count(cls, field, where), "await acount(...)")


def acount(cls: type[Actor], field: str, *, where: Mapping[str, object] | None = None) -> Work[dict[Any, int]]:
    """The async form of `count`: returns how many actors have each value of an indexed field."""
    return tracked("acount", _count(cls, field, where))
