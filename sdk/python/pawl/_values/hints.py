"""Questions about a type and all the types in it."""

import contextlib
import dataclasses
import functools
import hashlib
import types
import typing
from collections import abc
from typing import Any

from .annotations import type_hints

_JSON: tuple[Any, ...] = (
    Any, object, str, int, float, bool, types.NoneType, list, dict, abc.Sequence, abc.Mapping,
    types.UnionType, typing.Literal,
)  # fmt: skip


def _field_types(kind: Any) -> dict[str, Any]:
    if hasattr(kind, "model_fields"):
        return {name: field.annotation for name, field in kind.model_fields.items()}
    if any(hasattr(kind, mark) for mark in ("__dataclass_fields__", "__required_keys__", "_fields")):
        with contextlib.suppress(NameError):  # pydantic also resolves the local names of a function
            return type_hints(kind)
    return {}


def _aliased(kind: Any) -> list[Any]:
    return [getattr(kind, name) for name in ("__supertype__", "__value__") if hasattr(kind, name)]


def _parts(hint: Any) -> list[Any]:
    """Returns a type and the types of its items and fields, at any depth."""
    hints = [hint]
    for each in hints:
        kind = typing.get_origin(each) or each
        arguments = () if kind is typing.Literal else typing.get_args(each)
        hints.extend(part for part in (*arguments, *_aliased(kind), *_field_types(kind).values()) if part not in hints)
    return hints


def _kinds(hint: Any) -> list[Any]:
    """Returns the parts of a type without their arguments."""
    return [typing.get_origin(each) or each for each in _parts(hint)]


def fields_at(hint: Any, path: list[str]) -> set[str]:
    """Returns the fields of the classes at a path into a type. A list takes no step, and `*` stands for each key or field."""
    names: set[str] = set()
    places = [(hint, path)]
    for each, steps in places:
        kind, arguments = typing.get_origin(each) or each, typing.get_args(each)
        if fields := _field_types(kind):
            names.update(() if steps else fields)
            below = [(of, steps[1:]) for name, of in fields.items() if steps and steps[0] in (name, "*")]
        elif abc.Mapping in getattr(kind, "__mro__", ()) or dict in getattr(kind, "__mro__", ()):
            below = [(of, steps[1:]) for of in arguments[1:] if steps]
        else:
            below = [(of, steps) for of in (*_aliased(kind), *(() if kind is typing.Literal else arguments))]
        places.extend(place for place in below if place not in places)
    return names


def is_json(hint: Any) -> bool:
    """Reports whether the values of a type come back from JSON without that type."""
    return all(kind in _JSON or hasattr(kind, "__required_keys__") for kind in _kinds(hint))


def has_set(hint: Any) -> bool:
    return any(kind in (set, frozenset, abc.Set, abc.MutableSet) for kind in _kinds(hint))


def classes_with_fields(hint: Any) -> set[Any]:
    """Returns the dataclasses and models in a type. They drop the fields that they do not know."""
    return {kind for kind in _kinds(hint) if hasattr(kind, "model_fields") or hasattr(kind, "__dataclass_fields__")}


def _runs_code(kind: Any) -> bool:
    factories = (field.default_factory for field in getattr(kind, "__dataclass_fields__", {}).values())
    validates = any(hasattr(kind, name) for name in ("__pydantic_validator__", "validate_json", "__post_init__"))
    return validates or any(factory not in (dataclasses.MISSING, list, dict, set) for factory in factories)


def parser_of(hint: Any) -> str:
    """Returns a digest of a type's fields if decoding runs a validator or a default factory, and otherwise ""."""
    return _digest(hint, lambda _: "Union") if any(map(_runs_code, _kinds(hint))) else ""


@functools.cache
def earlier_parsers_of(hint: Any) -> set[str]:
    """Returns the digests that Python 3.13 and older have recorded, if all unions of the type are written in one style.

    There, the name of a union depended on how it was written. The type no longer shows that.
    """
    return {_digest(hint, _union_in_words), _digest(hint, _union_with_bars)}


def _union_in_words(members: tuple[Any, ...]) -> str:
    return "Optional" if len(members) == 2 and types.NoneType in members else "Union"


def _union_with_bars(members: tuple[Any, ...]) -> str:
    """With a type such as a Literal, `|` made a `typing.Union`. Else it made a `types.UnionType`, without a name."""
    is_plain = all(isinstance(member, (type, types.GenericAlias, typing.TypeAliasType)) for member in members)
    return "" if is_plain else _union_in_words(members)


def _digest(hint: Any, name_of_union: abc.Callable[[tuple[Any, ...]], str]) -> str:
    def name(of: Any) -> str:
        """Unlike repr, the name has no address of a validator."""
        arguments = typing.get_args(of)
        own = name_of_union(arguments) if isinstance(of, types.UnionType) else getattr(of, "__name__", "")
        return f"{own}[{','.join(map(name, arguments))}]"

    def entry(part: Any) -> tuple[str, dict[str, str]]:
        if isinstance(part, types.UnionType):
            return "Union[]" if name_of_union(part.__args__) else "UnionType[]", {}
        kind = typing.get_origin(part) or part
        return name(kind), {field: name(of) for field, of in _field_types(kind).items()}

    return hashlib.sha256(repr(list(map(entry, _parts(hint)))).encode()).hexdigest()[:16]
