"""Values as JSON that names their classes. They come back without a declared type, and without their validators.

A scalar stands for itself. Any other value is a list that begins with its form.
"""

import dataclasses
from typing import Any

from .._wire.marks import from_text, text_of
from .classes import class_name, class_named
from .codec import Convert, Mismatch
from .data import codec

_COLLECTIONS: dict[str, Any] = {"list": list, "tuple": tuple, "set": set, "frozenset": frozenset}
_ROOM = 1 << 18  # characters, roughly
_PART_SIZE = 8  # the characters that each part counts besides its text
_MAX_DEPTH = 32


class Snapshot:
    """Encodes values up to a total size. It raises Mismatch for a value that is too large, or is not data."""

    def __init__(self, text_room: int = 0) -> None:
        """Texts take `text_room` before they count for the total size."""
        self.room, self._text_room = _ROOM, text_room
        self._path: list[int] = []  # the ids of the values that are being encoded

    def of(self, value: Any) -> Any:
        kind: Any = value.__class__
        length = len(value) if kind is str else 0
        self.room -= _PART_SIZE + max(length - self._text_room, 0)
        self._text_room = max(self._text_room - length, 0)
        if self.room < 0 or len(self._path) > _MAX_DEPTH or id(value) in self._path:
            raise Mismatch(" is too large, or contains itself")
        if value is None or kind in (str, bool) or (kind is int and abs(value) < 2**53):
            return value
        self._path.append(id(value))
        try:
            if kind is dict:
                return ["dict", *([self.of(key), self.of(item)] for key, item in value.items())]
            if kind in _COLLECTIONS.values():
                return [kind.__name__, *map(self.of, value)]
            return self.of_object(value)
        finally:
            self._path.pop()

    def of_object(self, value: Any) -> list[Any]:
        kind: Any = value.__class__
        if class_named(name := class_name(kind)) is not kind:
            raise Mismatch(f" is a {kind.__name__}, which cannot be imported")
        if hasattr(kind, "model_fields"):
            return ["model", name, self.of(value.__getstate__())]
        if hasattr(kind, "__dataclass_fields__"):
            fields = {field.name: getattr(value, field.name, None) for field in dataclasses.fields(kind)}
            return ["dataclass", name, self.of(fields | getattr(value, "__dict__", {}))]
        return ["data", name, self.of(text_of(codec(kind).encode(value)))]


def rebuilt(plain: Any, part: Convert | None = None) -> Any:
    """Returns the value of a snapshot. Part decodes the parts, if a subclass of Snapshot has further forms."""
    if plain.__class__ is not list:
        return plain
    part = part or rebuilt
    form, *rest = plain
    if form == "dict":
        return {part(key): part(item) for key, item in rest}
    if form in _COLLECTIONS:
        return _COLLECTIONS[form](map(part, rest))
    if (kind := class_named(rest[0])) is None:
        raise Mismatch(f" is a {rest[0]}, which cannot be imported")
    if form == "data":
        return codec(kind).decode(from_text(rest[1]))
    made: Any = object.__new__(kind)
    if form == "model":
        made.__setstate__(part(rest[1]))
    else:
        for name, value in part(rest[1]).items():
            object.__setattr__(made, name, value)
    return made
