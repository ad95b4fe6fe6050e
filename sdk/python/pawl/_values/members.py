"""The fields of a recorded result that a later type lacks, and those that have had their defaults."""

import dataclasses
import functools
from collections.abc import Iterator
from typing import Any, NamedTuple

from .codec import SIMPLE
from .compare import is_dict, is_sequence
from .stored_texts import field_with_default


class LostMember(NamedTuple):
    path: str
    name: str
    value: Any  # as it is recorded
    is_renamed: bool  # its object has gained another field


def is_empty(plain: Any) -> bool:
    return all(map(is_empty, plain.values())) if plain.__class__ is dict else not plain


def lost_members(path: str, recorded: Any, kept: Any) -> Iterator[LostMember]:
    """Yields the fields that are not empty, and are missing after a recorded value was decoded and encoded."""
    if recorded.__class__ is kept.__class__ is dict:
        for name, member in recorded.items():
            if name in kept:
                yield from lost_members(f"{path}.{name}", member, kept[name])
            elif not is_empty(member):
                yield LostMember(f"{path}.{name}", name, member, not kept.keys() <= recorded.keys())
    elif recorded.__class__ is kept.__class__ is list:
        for i, (item, copy) in enumerate(zip(recorded, kept, strict=False)):
            yield from lost_members(f"{path}[{i}]", item, copy)


def defaults_in(value: Any, plain: Any) -> Iterator[str]:
    """Yields the cause of a waiver for each field of a value that has its default and is not empty. `plain` is the encoded value."""
    if (fields := _defaults_of(value.__class__)) and plain.__class__ is dict:
        for name, alias, default in fields:
            member, encoded = getattr(value, name, None), plain.get(alias if alias in plain else name)
            if member.__class__ is default.__class__ and member == default and not is_empty(encoded):
                yield field_with_default(alias if alias in plain else name, encoded)
            elif member.__class__ not in SIMPLE:
                yield from defaults_in(member, encoded)
    elif is_dict(value) and plain.__class__ is dict:
        yield from defaults_in(list(value.values()), list(plain.values()))
    elif is_sequence(value) and plain.__class__ is list:
        for item, encoded in zip(value, plain, strict=False):
            if item.__class__ not in SIMPLE:
                yield from defaults_in(item, encoded)


@functools.cache
def _defaults_of(kind: Any) -> list[tuple[str, str, object]]:
    """Returns the name, the alias and the default of each field of a dataclass or a pydantic model. A factory gives no default."""
    if hasattr(kind, "model_fields"):
        return [(name, f.serialization_alias or name, f.default) for name, f in kind.model_fields.items()]
    return [(f.name, f.name, f.default) for f in dataclasses.fields(kind)] if dataclasses.is_dataclass(kind) else []
