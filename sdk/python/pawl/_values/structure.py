"""Copies the structure of a value.

`copy.deepcopy` would also copy the fields that are not encoded, such as a client.
"""

import collections
import copy
import dataclasses
import enum
import functools
from typing import Any, TypeVar, cast

T = TypeVar("T")

_SCALARS = frozenset({str, int, float, bool, type(None)})


def copy_of(value: T) -> T:
    """Copies collections, and the fields of dataclasses and of pydantic's models. It shares all else, and runs no validator."""
    return cast(T, _copy(value, {}))


def _copy(value: Any, copies: dict[int, Any]) -> Any:
    kind: Any = value.__class__
    if kind in _SCALARS:
        return value
    if id(value) in copies:
        return copies[id(value)]
    if issubclass(kind, (dict, list)):
        made = copies[id(value)] = value.copy() if kind is dict or kind is list else copy.copy(value)
        for place, part in value.items() if issubclass(kind, dict) else enumerate(value):
            if part.__class__ not in _SCALARS:
                made[place] = _copy(part, copies)
        return made
    if kind is collections.deque:
        return collections.deque([_copy(part, copies) for part in value], value.maxlen)
    if _is_built_from_parts(kind):
        return getattr(kind, "_make", kind)([_copy(part, copies) for part in value])
    if not (fields := _encoded_fields(kind)):
        return value
    made = copies[id(value)] = copy.copy(value)
    for name in fields:
        if (part := getattr(value, name, None)).__class__ not in _SCALARS:
            object.__setattr__(made, name, _copy(part, copies))  # the class may be frozen
    return made


def _is_built_from_parts(kind: Any) -> bool:
    return kind in (tuple, set, frozenset) or (hasattr(kind, "_make") and issubclass(kind, tuple))


@functools.lru_cache(maxsize=1024)
def _encoded_fields(kind: Any) -> list[str]:
    if hasattr(kind, "model_validate_json"):
        return [*(name for name, field in kind.model_fields.items() if not field.exclude), "__pydantic_extra__"]
    is_struct = dataclasses.is_dataclass(kind) and enum.Enum not in getattr(kind, "__mro__", ())
    return [field.name for field in dataclasses.fields(kind)] if is_struct else []
