"""The JSON Schema of a declared type, by which the engine checks the events for a wait."""

import dataclasses
import enum
import functools
import types
import typing
from collections import abc
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from typing import Any
from uuid import UUID
from zoneinfo import ZoneInfo

from .._wire.messages import Message
from .data import codec, has_integer_keys, hints_of, unwrapped
from .models import adapter_for, is_adapter

_SCALARS: dict[Any, Message] = {
    Any: {},
    object: {},
    None: {"type": "null"},
    types.NoneType: {"type": "null"},
    str: {"type": "string"},
    int: {"type": "integer"},
    bool: {"type": "boolean"},
    float: {"type": "number"},
    timedelta: {"type": "number"},
    bytes: {"type": "string", "contentEncoding": "base64"},
    datetime: {"type": "string", "format": "date-time"},
    date: {"type": "string", "format": "date"},
    time: {"type": "string", "pattern": r"^([01]\d|2[0-3]):[0-5]\d(:[0-5]\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)?$"},
    Decimal: {"type": "string", "pattern": r"^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?$"},
    UUID: {"type": "string", "format": "uuid"},
    ZoneInfo: {"type": "string"},
}


@functools.lru_cache(1024)
def shape_of(hint: Any) -> Message:
    """Returns the schema of a type that has a codec."""
    schemas = _Schemas()
    shape = schemas.of(hint)
    return shape | {"$defs": schemas.definitions} if schemas.definitions else shape


class _Schemas:
    def __init__(self) -> None:
        self.definitions: dict[str, Message] = {}
        self._names: dict[Any, str] = {}

    def of(self, hint: Any) -> Message:
        kind: Any = typing.get_origin(hint) or hint
        args = typing.get_args(hint)
        if hint in _SCALARS:
            return _SCALARS[hint]
        if (inner := unwrapped(hint)) is not hint:
            return self.of(inner)
        if kind is types.UnionType:
            return {"anyOf": [self.of(a) for a in args]}
        if enum.Flag in getattr(hint, "__mro__", ()):
            return _SCALARS[int]
        if kind is typing.Literal or enum.Enum in getattr(hint, "__mro__", ()):
            return {"enum": [codec(hint).encode(choice) for choice in args or hint]}
        if kind is tuple and args and args[-1] is not ...:
            return self._tuple(args, len(args))
        is_standard = getattr(kind, "__module__", "") in ("builtins", "collections", "collections.abc")
        if is_standard and hasattr(kind, "__iter__"):
            return self._container(kind, args)
        if hint not in self._names:  # a type may contain itself
            self._names[hint] = name = f"t{len(self._names)}"
            self.definitions[name] = self._declared(hint, name)
        return {"$ref": f"#/$defs/{self._names[hint]}"}

    def _container(self, kind: Any, args: tuple[Any, ...]) -> Message:
        """Go sends null for an empty slice or map."""
        if not issubclass(kind, abc.Mapping):
            return {"type": ["array", "null"], "items": self.of(args[0] if args else Any)}
        key, item = (*args, int)[:2] if args else (str, Any)  # a Counter has one argument
        names = {"contentSchema": _SCALARS[int]} if has_integer_keys(key) else self.of(key)
        return {"type": ["object", "null"], "propertyNames": names, "additionalProperties": self.of(item)}

    def _tuple(self, hints: abc.Sequence[Any], least: int) -> Message:
        return {"type": "array", "prefixItems": [self.of(h) for h in hints], "minItems": least, "maxItems": len(hints)}

    def _declared(self, hint: Any, name: str) -> Message:
        if hasattr(hint, "__supertype__") or hasattr(hint, "__value__"):
            return self.of(getattr(hint, "__supertype__", None) or hint.__value__)
        if hasattr(hint, "model_json_schema"):
            return self._model(hint.model_json_schema, name)
        if not any(hasattr(hint, mark) for mark in ("_fields", "__required_keys__", "__dataclass_fields__")):
            return self._model((hint if is_adapter(hint) else adapter_for(hint)).json_schema, name)
        hints = hints_of(hint)
        if hasattr(hint, "_fields"):
            return self._tuple([hints.get(f, Any) for f in hint._fields], len(hint._fields) - len(hint._field_defaults))
        if hasattr(hint, "__required_keys__"):
            required = sorted(hint.__required_keys__)
        else:
            fields = dataclasses.fields(hint)
            hints = {f.name: hints[f.name] for f in fields}
            required = [f.name for f in fields if f.init and f.default is f.default_factory is dataclasses.MISSING]
        return {"type": "object", "properties": {n: self.of(h) for n, h in hints.items()}, "required": required}

    def _model(self, json_schema: Any, name: str) -> Message:
        try:
            schema: Message = _with_local_times(json_schema(ref_template=f"#/$defs/{name}_{{model}}"))
        except TypeError, RuntimeError:  # pydantic has no schema for one of its fields
            return {}
        self.definitions |= {f"{name}_{inner}": part for inner, part in schema.pop("$defs", {}).items()}
        return schema


def _with_local_times(part: Any) -> Any:
    """Pydantic takes a time without an offset too, which the format date-time excludes."""
    if part.__class__ is list:
        return [_with_local_times(item) for item in part]
    if part.__class__ is not dict:
        return part
    if part.get("format") == "date-time":
        return {"type": "string", "pattern": r"^\d{4}-\d\d-\d\d"}
    return {name: _with_local_times(member) for name, member in part.items()}
