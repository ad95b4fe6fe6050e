"""The codecs of values with parts, from the codecs of the parts."""

import dataclasses
import functools
import types
from collections import deque
from collections.abc import Iterable
from typing import Any

from .._wire.messages import dumps
from .codec import FAULTS, Codec, Convert, Mismatch, at, comparing, expect, placed
from .compare import difference


def _items(convert: Convert, values: Iterable[Any]) -> list[Any]:
    items: list[Any] = []
    try:
        for value in values:
            items.append(convert(value))
    except FAULTS as e:
        raise placed(f"[{len(items)}]", e) from None
    return items


def collection(kind: Any, item: Codec) -> Codec:
    def encode(value: Any) -> list[Any]:
        if isinstance(expect(value, kind, tuple), deque) and value.maxlen is not None:
            raise Mismatch(" would lose its maxlen: use a deque without one")
        items = _items(item.encode, value)
        return sorted(items, key=dumps) if kind in (set, frozenset) else items

    def decode(value: Any) -> Any:  # Go sends null for an empty slice or map
        return kind() if value is None else kind(_items(item.decode, expect(value, list)))

    return Codec(encode, decode)


def fixed_tuple(kind: Any, codecs: list[Codec]) -> Codec:
    """Returns the codec of tuple[A, B] or of a NamedTuple, which may have gained fields with defaults."""
    least = len(codecs) - len(getattr(kind, "_field_defaults", ()))

    def convert(values: Any, converts: list[Convert]) -> list[Any]:
        if not least <= len(values) <= len(converts):
            raise Mismatch(f" has {len(values)} items, not {len(converts)}")
        return [at(f"[{i}]", each, value) for i, (each, value) in enumerate(zip(converts, values))]

    def decode(value: Any) -> Any:
        items = convert(expect(value, list), [c.decode for c in codecs])
        return getattr(kind, "_make", kind)(items) if len(items) == len(codecs) else kind(*items)

    return Codec(lambda v: convert(expect(v, kind), [c.encode for c in codecs]), decode)


def mapping(kind: Any, key: Codec, item: Codec) -> Codec:
    def convert(value: Any, keys: Convert, items: Convert) -> dict[Any, Any]:
        made: dict[Any, Any] = {}
        for k, v in expect(value, dict).items():
            name = at(": a key", keys, k)
            try:
                made[name] = items(v)
            except FAULTS as e:
                raise placed(f"[{k!r}]", e) from None
        if len(made) < len(value):
            raise Mismatch(" has two keys that would become one")
        return made

    return Codec(
        lambda v: convert(v, key.encode, item.encode),
        lambda v: kind(convert({} if v is None else v, key.decode, item.decode)),
    )


def union(hint: Any, others: list[Codec]) -> Codec:
    """Returns the codec of a union. Others are the codecs of its types but None."""
    optional = types.NoneType in hint.__args__

    def first(value: Any, converts: list[Convert]) -> Any:
        if value is None and optional:
            return None
        if len(converts) == 1:
            return converts[0](value)
        for convert in converts:
            try:
                return convert(value)
            except FAULTS:
                pass
        raise Mismatch(f" is {value!r:.60}, not {hint}")

    decoders, encoders = [c.decode for c in others], [c.encode for c in others]

    def encode(value: Any) -> Any:
        encoded = first(value, encoders)
        if (
            len(others) > 1
            and comparing.get()
            and (back := first(encoded, decoders)) != value
            and difference(value, back)
        ):
            advice = f"give the types of {hint} a Literal field that tells them apart"
            raise Mismatch(f" would come back as {back!r:.60}: {advice}")
        return encoded

    return Codec(encode, lambda value: first(value, decoders))


def _members(values: dict[str, Any], converts: dict[str, Convert], other: Convert) -> dict[str, Any]:
    made: dict[str, Any] = {}
    for name, value in values.items():
        try:
            made[name] = converts.get(name, other)(value)
        except FAULTS as e:
            raise placed(f".{name}", e) from None
    return made


def typed_dict(cls: Any, fields: dict[str, Codec], other: Codec) -> Codec:
    def convert(converts: dict[str, Convert], others: Convert, value: Any) -> dict[str, Any]:
        if missing := cls.__required_keys__ - expect(value, dict).keys():
            raise Mismatch(f" lacks {', '.join(sorted(missing))}")
        for name in value:
            at(": a key", lambda k: expect(k, str), name)
        return _members(value, converts, others)

    return Codec(
        functools.partial(convert, {name: c.encode for name, c in fields.items()}, other.encode),
        functools.partial(convert, {name: c.decode for name, c in fields.items()}, other.decode),
    )


def dataclass(cls: Any, fields: dict[str, Codec]) -> Codec:
    encoders, decoders = {n: c.encode for n, c in fields.items()}, {n: c.decode for n, c in fields.items()}
    late = [f.name for f in dataclasses.fields(cls) if not f.init]
    runs_code = not cls.__dataclass_params__.init or any(
        hasattr(cls, name) for name in ("__post_init__", "__pydantic_validator__")
    )

    def encode(value: Any) -> dict[str, Any]:
        if type(value) is not cls:
            name = type(expect(value, cls)).__name__
            raise Mismatch(f" is a {name}, which would come back as a {cls.__name__}: declare a union")
        plain = plain_of(value)
        attributes = getattr(value, "__dict__", ())
        if (runs_code or len(attributes) > len(fields)) and comparing.get():
            back = decode(plain)
            if runs_code and (found := difference(value, back)) and plain != plain_of(back):
                raise Mismatch(f"{found}, since the constructor of {cls.__name__} changes it")
            for name in attributes:
                if name[0] != "_" and not hasattr(cls, name) and not hasattr(back, name):
                    raise Mismatch(f".{name} would be lost: make it a field of {cls.__name__}, or name it _{name}")
        return plain

    def plain_of(value: Any) -> dict[str, Any]:
        return _members({name: getattr(value, name) for name in fields}, encoders, repr)

    def decode(value: Any) -> Any:
        values = _members({name: v for name, v in expect(value, dict).items() if name in fields}, decoders, repr)
        assigned = {name: values.pop(name) for name in late if name in values}
        made = cls(**values)
        for name, v in assigned.items():
            object.__setattr__(made, name, v)
        return made

    return Codec(encode, decode)
