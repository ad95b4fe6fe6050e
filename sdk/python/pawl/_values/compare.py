"""Finds the parts of a value that would not come back."""

import dataclasses
import functools
from collections import deque
from collections.abc import Iterator
from datetime import datetime
from typing import Any

from .codec import SIMPLE
from .times import zone_of


def is_dict(value: object) -> bool:
    return isinstance(value, dict)


def is_sequence(value: object) -> bool:
    return isinstance(value, (list, tuple, deque))


@functools.cache
def _fields_of(kind: Any) -> tuple[str, ...] | None:
    """Returns the names of the fields of a pydantic model or a dataclass, and None for any other class."""
    if hasattr(kind, "model_fields"):
        return (*kind.model_fields, "__pydantic_extra__")
    return tuple(f.name for f in dataclasses.fields(kind)) if hasattr(kind, "__dataclass_fields__") else None


def difference(value: Any, back: Any) -> str | None:
    """Describes the first difference between a value and its decoded copy, beginning with the path to it."""
    kind: Any = value.__class__
    if (kind in SIMPLE or kind is list and SIMPLE.issuperset(map(type, value))) and value == back:
        return None
    if (fields := _fields_of(kind)) is not None:
        if back.__class__ is not kind and not _same_generic(kind, back.__class__):
            return f" is a {kind.__name__}, which would come back as a {type(back).__name__}: declare a union"
        for name in fields:
            member, copy = getattr(value, name, None), getattr(back, name, None)
            if member is not copy and (found := difference(member, copy)):
                return found if name == "__pydantic_extra__" else f".{name}{found}"
        return None
    if is_dict(value) and is_dict(back):
        if value.keys() == back.keys():
            return next((f"[{k!r}]{found}" for k, v in value.items() if (found := difference(v, back[k]))), None)
    elif is_sequence(value) and is_sequence(back):
        if len(value) == len(back) and isinstance(value, tuple) == isinstance(back, tuple):
            return next((f"[{i}]{found}" for i, found in enumerate(map(difference, value, back)) if found), None)
    elif isinstance(value, datetime) and isinstance(back, datetime):
        if (value.isoformat(), zone_of(value)) == (back.isoformat(), zone_of(back)):
            return None
    elif value == back:
        return None
    elif hasattr(kind, "get_secret_value"):
        return (
            " is a secret, which would come back as asterisks: reveal it in a field_serializer, or keep it in a store"
        )
    return f" would come back as {back!r:.60}"


def _same_generic(a: Any, b: Any) -> bool:
    """Reports whether two classes are one generic model of pydantic, with or without its arguments."""
    first, second = (getattr(c, "__pydantic_generic_metadata__", {}).get("origin") or c for c in (a, b))
    return first is second


def lost(path: str, recorded: Any, kept: Any) -> Iterator[str]:
    """Yields the fields of a recorded value that are missing after it was decoded and encoded."""
    if recorded.__class__ is kept.__class__ is dict:
        for name, member in recorded.items():
            yield from lost(f"{path}.{name}", member, kept[name]) if name in kept else [f"{path}.{name}"]
    elif recorded.__class__ is kept.__class__ is list:
        for i, pair in enumerate(zip(recorded, kept)):
            yield from lost(f"{path}[{i}]", *pair)
