"""The names that a type declares at each place of its JSON."""

import contextlib
import functools
import typing
from collections import abc
from typing import Any

from .codec import Codec
from .data import hint_of, hints_of
from .models import is_adapter, json_names


def _fields_of(kind: Any) -> list[tuple[list[str], Any]] | None:
    """Returns the names and the type of each field, or None for a type whose JSON has no fields."""
    if hasattr(kind, "model_fields"):
        return [(json_names(name, field), field.annotation) for name, field in kind.model_fields.items()]
    if hasattr(kind, "__dataclass_fields__") or hasattr(kind, "__required_keys__"):
        with contextlib.suppress(NameError):  # pydantic also resolves the local names of a function
            return [([name], hint) for name, hint in hints_of(kind).items()]
    return None


def _inner_types(hint: Any, kind: Any) -> list[Any]:
    """Returns the types at the same place: those of a union, an alias or an adapter, and the items of a list."""
    if is_adapter(hint):
        return [getattr(hint, "_type", Any)]
    if hasattr(kind, "_fields") and isinstance(kind, type):
        with contextlib.suppress(NameError):
            return list(hints_of(kind).values())
    aliased = [getattr(kind, name) for name in ("__supertype__", "__value__") if hasattr(kind, name)]
    return [*aliased, *(() if kind is typing.Literal else typing.get_args(hint))]


class Outline:
    """One place, with all the types that a value there may have. The items of a list have the place of that list."""

    def __init__(self, hints: list[Any]) -> None:
        self._fields: dict[str, list[Any]] = {}
        self._entries: list[Any] = []  # the types of the values of dicts
        self._below: dict[str | None, Outline] = {}
        self._written: list[set[str]] = []  # the names that each class writes
        self._open: list[abc.Set[str]] = []  # for each class that keeps further members: the names that it requires
        for hint in hints:
            hints.extend(inner for inner in self._add(hint) if inner not in hints)

    def _add(self, hint: Any) -> list[Any]:
        kind: Any = typing.get_origin(hint) or hint
        if getattr(kind, "__pydantic_root_model__", False):
            return [kind.model_fields["root"].annotation]
        if (fields := _fields_of(kind)) is not None:
            for names, of in fields:
                for name in names:
                    self._fields.setdefault(name, []).append(of)
            self._written.append({names[0] for names, _ in fields})
            if hasattr(kind, "__required_keys__") or getattr(kind, "model_config", {}).get("extra") == "allow":
                self._open.append(getattr(kind, "__required_keys__", frozenset[str]()))
        elif isinstance(kind, type) and kind is not abc.Iterable and hasattr(kind, "items"):
            self._entries.append((Any, *typing.get_args(hint))[-1])
        else:
            return _inner_types(hint, kind)
        return []

    def is_key(self, name: str) -> bool:
        """Reports whether a member of an object is an entry of a dict, and no field."""
        return bool(self._entries) and name not in self._fields

    def below(self, name: str) -> Outline:
        field = name if name in self._fields else None
        if field not in self._below:
            self._below[field] = Outline(list(self._entries if field is None else self._fields[field]))
        return self._below[field]

    def kept_of(self, recorded: Any) -> Any:
        """Guesses the members that the type would write, for a value that it cannot decode."""
        if recorded.__class__ is list:
            return [self.kept_of(item) for item in recorded]
        if recorded.__class__ is not dict:
            return recorded
        is_open = self._entries or not self._written or any(required <= recorded.keys() for required in self._open)
        kept = {
            name: self.below(name).kept_of(member)
            for name, member in recorded.items()
            if is_open or name in self._fields
        }
        nearest = max(self._written, key=lambda names: len(names & recorded.keys()), default=set[str]())
        return dict.fromkeys(nearest) | kept


@functools.cache
def outline_of(codec: Codec) -> Outline:
    return Outline([hint_of(codec.whole or codec)])
