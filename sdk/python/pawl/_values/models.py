"""The codec of pydantic's models and type adapters. Pydantic converts them, and each result is read back and compared."""

import base64
import functools
import importlib
import math
import typing
import weakref
from datetime import datetime
from typing import Any, Protocol, TypeVar

from .._wire.marks import Marked, marked, marks_of
from .._wire.messages import dumps
from .codec import Codec, Mismatch, at, comparing, expect, storing
from .compare import difference, is_dict, is_sequence
from .hints import has_set
from .times import read_datetime, zone_of, zoned

T = TypeVar("T", covariant=True)  # noqa: PLC0105


class Adapter(Protocol[T]):
    """A TypeAdapter of pydantic."""

    def validate_json(self, data: str, /) -> T: ...


def is_adapter(hint: Any) -> bool:
    return hasattr(hint, "dump_python") and not isinstance(hint, type)


def adapter_for(hint: Any) -> Any:
    """Returns an adapter for a type that has no codec, or None if pydantic is not installed or has none either."""
    try:
        return importlib.import_module("pydantic").TypeAdapter(hint)
    except Exception:  # noqa: BLE001 - the caller names the type
        return None


def model_codec(model: Any) -> Codec:
    def dump(value: Any, **options: Any) -> Any:
        return expect(value, model).model_dump(**options)

    return _codec(model, dump, model.model_validate, model.model_validate_json)


_of_adapters = weakref.WeakKeyDictionary[Any, Codec]()  # an adapter may be made for one use


def adapter_codec(adapter: Any) -> Codec:
    if adapter not in _of_adapters:
        validator, serializer = adapter.validator, adapter.serializer
        if (schema := _with_lists(adapter.core_schema)) != adapter.core_schema:
            core = importlib.import_module("pydantic_core")
            validator, serializer = core.SchemaValidator(schema), core.SchemaSerializer(schema)
        dump = functools.partial(serializer.to_python, warnings=False)  # reading back finds a wrong value
        _of_adapters[adapter] = _codec(
            getattr(adapter, "_type", Any), dump, validator.validate_python, validator.validate_json
        )
    return _of_adapters[adapter]


def _with_lists(schema: Any) -> Any:
    """Pydantic reads an Iterable as an iterator, which is checked late and can be used once. It becomes a list."""
    if schema.__class__ is dict:
        copy = {name: _with_lists(part) for name, part in schema.items()}
        return copy | {"type": "list"} if copy.get("type") == "generator" else copy
    kind: Any = schema.__class__
    return kind(map(_with_lists, schema)) if is_sequence(schema) else schema


def _codec(hint: Any, dump: Any, validate: Any, validate_json: Any) -> Codec:
    def decode(plain: Any, may_have_marks: bool = True) -> Any:
        if _has_one_way_alias(hint):
            plain = _for_input(hint, plain)
        if may_have_marks and marks_of(plain):
            try:
                return validate(_unmarked(plain), strict=False)
            except ValueError:
                pass  # the receiver takes the text
        return validate_json(dumps(plain))

    def encode(value: Any) -> Any:
        plain, options = None, {"by_alias": True, "round_trip": storing.get()}
        try:
            plain = dump(value, mode="json", **options)
            if comparing.get() and not difference(value, decode(plain, False)):
                return plain
        except ValueError:
            pass  # the second way keeps the value, or names the field
        plain = _marked(dump(value, **options), plain)
        if comparing.get() and (found := difference(value, at(" would not come back", decode, plain))):
            raise Mismatch(found)
        return plain

    return Codec((lambda value: _with_sorted_sets(value, encode(value))) if has_set(hint) else encode, decode)


def _with_sorted_sets(value: Any, plain: Any) -> Any:
    """Pydantic writes a set in the order of its hashes, which differs between processes."""
    kind: Any = value.__class__
    if getattr(kind, "__pydantic_root_model__", False):
        return _with_sorted_sets(value.root, plain)
    if plain.__class__ is list and (kind in (set, frozenset) or is_sequence(value)) and len(value) == len(plain):
        items = list(map(_with_sorted_sets, value, plain))
        return items if is_sequence(value) else sorted(items, key=dumps)
    if plain.__class__ is not dict:
        return plain
    if is_dict(value):
        members = value if value.keys() >= plain.keys() else dict(zip(plain, value.values()))
    else:
        fields = {_names(name, field)[0]: name for name, field in getattr(kind, "model_fields", {}).items()}
        members = {name: getattr(value, fields.get(name) or name, None) for name in plain}
    return {name: _with_sorted_sets(members.get(name), member) for name, member in plain.items()}


def _marked(value: Any, plain: Any) -> Any:
    """Returns the JSON of a dump in Python's types, with marks. Plain is pydantic's own JSON, if it could write one."""
    if is_dict(value) and (plain is None or plain.__class__ is dict):
        if plain is None:
            plain = _jsonable(dict.fromkeys(value))
        if len(plain) == len(value):
            return {
                name: at(f".{name}", functools.partial(_marked, plain=part), value.get(name, member))
                for (name, part), member in zip(plain.items(), value.values())
            }
    elif is_sequence(value) and (plain is None or plain.__class__ is list):
        if plain is None or len(plain) == len(value):
            pairs = enumerate(zip(value, plain or [None] * len(value)))
            return [at(f"[{i}]", functools.partial(_marked, plain=part), item) for i, (item, part) in pairs]
    elif isinstance(value, float) and not math.isfinite(value) and not isinstance(plain, str):
        raise Mismatch(f" is {value}, which JSON does not have: use None")
    elif isinstance(value, datetime) and zone_of(value):
        return zoned(_jsonable(value), value) if plain is None or _jsonable(value) == plain else plain
    elif isinstance(value, bytes) and plain is None:
        try:
            return value.decode()  # as pydantic writes them
        except UnicodeDecodeError:
            return marked(base64.b64encode(value).decode(), "b")
    return _jsonable(value) if plain is None else plain


def _jsonable(value: Any) -> Any:
    return importlib.import_module("pydantic_core").to_jsonable_python(value)


def _unmarked(plain: Any) -> Any:
    if plain.__class__ is dict:
        return {name: _unmarked(member) for name, member in plain.items()}
    if plain.__class__ is list:
        return [_unmarked(item) for item in plain]
    if plain.__class__ is Marked:
        return base64.b64decode(plain) if plain.note == "b" else read_datetime(plain)
    return plain


def _names(name: str, field: Any) -> tuple[str, list[Any]]:
    """Returns the name under which a field is written, and the path at which it is read."""
    alias: Any = field.validation_alias or name
    alias = getattr(alias, "choices", [alias])[0]
    return field.serialization_alias or name, getattr(alias, "path", [alias])


def json_names(name: str, field: Any) -> list[str]:
    """Returns the name under which a field of a model is written, and then all names under which it may be read."""
    alias: Any = field.validation_alias or name
    read = [getattr(choice, "path", [choice])[0] for choice in getattr(alias, "choices", [alias])]
    return [_names(name, field)[0], name, *read]


@functools.cache
def _has_one_way_alias(model: Any) -> bool:
    waiting, seen = [model], {model}
    while waiting:
        waiting += typing.get_args(hint := waiting.pop())
        for name, field in getattr(hint, "model_fields", {}).items() if isinstance(hint, type) else ():
            written, read = _names(name, field)
            if read != [written]:
                return True
            if (hint, name) not in seen:
                seen.add((hint, name))
                waiting.append(field.annotation)
    return False


def _for_input(hint: Any, plain: Any) -> Any:
    """Gives the fields of JSON the names that their models read."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if hasattr(hint, "model_fields") and origin is None and plain.__class__ is dict:
        plain, moved = dict(plain), dict[str, Any]()
        for name, field in hint.model_fields.items():
            written, read = _names(name, field)
            if written in plain and all(isinstance(step, str) for step in read):
                holder = moved
                for step in read[:-1]:
                    holder = holder.setdefault(step, {})
                holder[read[-1]] = _for_input(field.annotation, plain.pop(written))
        return moved | plain
    if isinstance(origin, type) and hasattr(origin, "items") and arguments and plain.__class__ is dict:
        return {name: _for_input(arguments[-1], member) for name, member in plain.items()}
    for argument in arguments:  # of a collection, a union or Annotated
        of_items = plain.__class__ is list and isinstance(origin, type) and hasattr(origin, "__iter__")
        plain = [_for_input(argument, item) for item in plain] if of_items else _for_input(argument, plain)
    return plain
