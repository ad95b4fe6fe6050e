"""Describes which fields of a step's input have their defaults, so that a new field with a default makes no difference
in a replay.
"""

import contextlib
import dataclasses
import json
from collections.abc import Iterator
from typing import Any

from .codec import FAULTS
from .compare import is_dict, is_sequence

_TYPED = ""  # the field that marks an object whose class says which fields there are


def defaults_of(value: Any, plain: Any) -> Any:
    """Returns a tree with the shape of plain, which is the encoded value. A field that has its default has its encoded value there."""
    if plain.__class__ is list and is_sequence(value):
        return [defaults_of(item, encoded) for item, encoded in zip(value, plain)]
    if plain.__class__ is not dict:
        return None
    if is_dict(value):
        return {name: defaults_of(item, plain[name]) for name, item in zip(plain, value.values())}
    tree: dict[str, Any] = {_TYPED: True}
    for field, member, has_default in _fields(value, plain):
        tree[member] = _as_json(plain[member]) if has_default else defaults_of(getattr(value, field), plain[member])
    return tree if len(tree) > 1 else None


def _fields(value: Any, plain: dict[str, Any]) -> Iterator[tuple[str, str, bool]]:
    """Yields each field of a dataclass or a pydantic model with its name in JSON, and whether it has its default."""
    declared = getattr(value.__class__, "model_fields", None)
    if declared is None:
        declared = {f.name: f for f in dataclasses.fields(value)} if dataclasses.is_dataclass(value) else {}
    for name, field in declared.items():
        member = name if name in plain else getattr(field, "serialization_alias", None) or getattr(field, "alias", None)
        if member not in plain:
            continue
        has_default = False
        with contextlib.suppress(*FAULTS):  # a factory of pydantic may need the other fields
            default = field.default_factory() if callable(field.default_factory) else field.default
            has_default = bool(getattr(value, name) == default)
        yield name, member, has_default


def _as_json(plain: Any) -> Any:
    with contextlib.suppress(*FAULTS):
        return json.loads(json.dumps(plain, allow_nan=False))
    return None
