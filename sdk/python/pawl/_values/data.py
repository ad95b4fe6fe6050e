"""Converts values to JSON and back, by their declared types. A value that would come back changed is refused."""

import base64
import collections
import dataclasses
import enum
import math
import threading
import types
import typing
from collections import abc
from concurrent.futures import Future
from decimal import Decimal
from typing import Any
from uuid import UUID

from .._wire.marks import Marked
from .._wire.messages import dumps
from . import containers
from .annotations import type_hints
from .codec import FAULTS, Convert, expect, placed
from .codec import Codec as Codec
from .codec import Mismatch as Mismatch
from .codec import at as at
from .models import adapter_codec, adapter_for, is_adapter, model_codec
from .times import TIMES

_MAX_DEPTH = 350  # of a value without a type
_HUGE = 10**4300  # Python neither writes nor reads the digits of such an integer


def _int(value: Any) -> Any:
    if not -_HUGE < (value if type(value) is int else expect(value, int)) < _HUGE:
        raise Mismatch(" has more than 4,300 digits")
    return value


def _float(value: Any) -> float:
    if not math.isfinite(expect(value, float, int)):
        raise Mismatch(f" is {value}, which JSON does not have: use None")
    return float(value)


def _exact_float(value: Any) -> float:
    if (converted := _float(value)) != value:
        raise Mismatch(f" is {value}, which a float cannot hold exactly: declare an int")
    return converted


def _untyped(value: Any, other: Convert, depth: int = 0) -> Any:
    kind: Any = value.__class__
    if value is None or kind is str or kind is bool:
        return value
    if kind is int or kind is float:
        return _int(value) if kind is int else _float(value)
    if kind is not list and kind is not dict:
        return other(value)
    if depth > _MAX_DEPTH:
        raise RecursionError
    made = value.copy()
    for key, part in enumerate(value) if kind is list else value.items():
        if kind is dict and key.__class__ is not str:
            at(": a key", _codecs[str].encode, key)
        try:
            if part.__class__ is not str:
                made[key] = _untyped(part, other, depth + 1)
        except RecursionError:
            raise
        except FAULTS as e:
            raise placed(f"[{key!r}]", e) from None
    return made


def _refuse(value: object) -> None:
    kind = type(value).__name__
    advice = "add the missing await" if hasattr(value, "__await__") else "declare its type (for an action: returns=...)"
    if isinstance(value, Future):
        advice = "return its result()"
    elif isinstance(value, (abc.Generator, abc.AsyncGenerator)):
        advice = "return a list of its items"
    raise Mismatch(f" is a {kind}, which Pawl cannot restore from JSON: {advice}")


def _unmarked(value: object) -> str:
    if not isinstance(value, Marked):
        raise Mismatch(f" is {value!r:.60}")
    return str(value)


def loose(what: str, value: object) -> Any:
    """Encodes a value by the types that it has, for a receiver that declares its own."""
    return at(what, _loose, value)


def _loose(value: Any) -> Any:
    return _untyped(value, _by_class)


def _by_class(value: Any) -> Any:
    if value.__class__ in (tuple, set, frozenset, collections.deque):
        return containers.collection(value.__class__, Codec(_loose, _loose)).encode(value)
    return codec(value.__class__).encode(value)


def _same(kind: type) -> Codec:
    def check(value: Any) -> Any:
        return value if type(value) is kind else str(value) if type(expect(value, kind)) is Marked else value

    return Codec(check, check)


def _as_text(kind: type, encode: Convert, decode: Convert) -> Codec:
    return Codec(lambda v: encode(expect(v, kind)), lambda v: decode(expect(v, str)))


def _base64(value: bytes) -> str:
    return base64.b64encode(value).decode()


ANY = Codec(lambda v: _untyped(v, _refuse), lambda v: _untyped(v, _unmarked))

_building = threading.RLock()
_codecs: dict[Any, Codec] = {
    Any: ANY,
    object: ANY,
    **{kind: _same(kind) for kind in (str, bool, types.NoneType)},
    **TIMES,
    int: Codec(_int, _int),
    float: Codec(_exact_float, _float),
    bytes: _as_text(bytes, _base64, lambda v: base64.b64decode(v, validate=True)),
    Decimal: _as_text(Decimal, str, Decimal),
    UUID: _as_text(UUID, str, UUID),
}


def codec(hint: Any) -> Codec:
    """Returns the codec of a type. It raises Mismatch for a type that is not data."""
    if is_adapter(hint):
        return adapter_codec(hint)
    with _building:
        if hint not in _codecs:
            # A type may contain itself.
            _codecs[hint] = Codec(lambda v: codec(hint).encode(v), lambda v: codec(hint).decode(v))
            try:
                _codecs[hint] = _build(hint)
            except BaseException:
                del _codecs[hint]
                raise
        return _codecs[hint]


def hint_of(kind: Codec | None) -> Any:
    """Returns a type that has a codec, or None."""
    with _building:
        return next((hint for hint, known in _codecs.items() if known is kind), None)


def unwrapped(hint: Any) -> Any:
    """Returns the adapter in an Annotated, or else the type in it or in a qualifier of a TypedDict."""
    kind, args = typing.get_origin(hint), typing.get_args(hint)
    if kind is typing.Annotated:
        return next(filter(is_adapter, args[1:]), args[0])
    return args[0] if getattr(kind, "_name", "") in ("Required", "NotRequired", "ReadOnly") else hint


def _build(hint: Any) -> Codec:
    kind: Any = typing.get_origin(hint) or hint
    args = typing.get_args(hint)
    if (inner := unwrapped(hint)) is not hint:
        return codec(inner)
    if kind is types.UnionType:
        return containers.union(hint, [codec(a) for a in args if a is not types.NoneType])
    if kind is typing.Literal:
        return _choice(args, [_loose(a) for a in args])
    if kind is tuple and args and args[-1] is not ...:
        return containers.fixed_tuple(tuple, [codec(a) for a in args])
    if kind in (list, tuple, set, frozenset, collections.deque, abc.Sequence, abc.Iterable):
        return containers.collection(list if kind in (abc.Sequence, abc.Iterable) else kind, codec(args[0] if args else Any))
    if kind in (dict, collections.OrderedDict, collections.Counter, abc.Mapping):
        key, item = (*args, int)[:2] if args else (str, Any)  # a Counter has one argument
        return containers.mapping(dict if kind is abc.Mapping else kind, key_codec(key), codec(item))
    if hasattr(hint, "__supertype__") or hasattr(hint, "__value__"):  # NewType; type X = ...
        return codec(getattr(hint, "__supertype__", None) or hint.__value__)
    if hasattr(hint, "model_validate_json"):
        return model_codec(hint)
    if enum.Enum in getattr(hint, "__mro__", ()):
        return _enum(hint)
    if tuple in getattr(hint, "__mro__", ()) and hasattr(hint, "_fields"):
        return containers.fixed_tuple(hint, list(_fields(hint, hint._fields).values()))
    if hasattr(hint, "__required_keys__"):
        return containers.typed_dict(hint, _fields(hint, hints_of(hint)), ANY)
    if hasattr(hint, "__dataclass_fields__"):
        return containers.dataclass(hint, _fields(hint, [f.name for f in dataclasses.fields(hint)]))
    if adapter := adapter_for(hint):
        return adapter_codec(adapter)
    raise Mismatch(f" has the type {getattr(hint, '__name__', hint)}, which is not data: use a dataclass, a list or a dict")


class UndefinedType(NameError):
    """An annotation names a type that does not exist at run time."""


def hints_of(owner: Any, names: dict[str, Any] | None = None, only: str = "") -> dict[str, Any]:
    """Returns the annotations of a class or a function. Of the extras in Annotated, only an adapter counts."""
    try:
        plain, whole = type_hints(owner, names, only=only), type_hints(owner, names, only=only, include_extras=True)
    except NameError as e:
        advice = "Pawl converts values by their types, so import or define it at the top of the module, outside of `if TYPE_CHECKING:`"
        raise UndefinedType(f"an annotation of {getattr(owner, '__qualname__', owner)} cannot be resolved: {e}. {advice}") from None
    return {name: whole[name] if _has_adapter(whole[name]) else hint for name, hint in plain.items()}


def hint_in(function: Any, name: str) -> Any:
    """Returns one annotation of a function, or Any. The types of the others may be imported for the type checker only."""
    return hints_of(function, only=name).get(name, Any) if name else Any


def _has_adapter(hint: Any) -> bool:
    return is_adapter(hint) or any(map(_has_adapter, typing.get_args(hint)))


def _fields(cls: Any, names: abc.Iterable[str]) -> dict[str, Codec]:
    hints = hints_of(cls)
    return {name: at(f".{name}", codec, hints.get(name, Any)) for name in names}


def _choice(values: abc.Sequence[Any], plain: abc.Sequence[Any]) -> Codec:
    def convert(value: Any, source: abc.Sequence[Any], target: abc.Sequence[Any]) -> Any:
        if value not in source:
            raise Mismatch(f" is {value!r:.60}, not one of {tuple(source)}")
        exact = [i for i, choice in enumerate(source) if choice == value and type(choice) is type(value)]  # 1 == True
        return target[exact[0] if exact else source.index(value)]

    return Codec(lambda v: convert(v, values, plain), lambda v: convert(v, plain, values))


def _enum(cls: Any) -> Codec:
    if all(member.value.__class__ in (str, int, float, bool, types.NoneType) for member in cls):
        return Codec(lambda v: _loose(expect(v, cls).value), cls)
    plain = [_loose(member.value) for member in cls]
    if len(set(map(dumps, plain))) < len(plain):
        raise Mismatch(f" has the type {cls.__name__}, two of whose values have the same JSON")
    return _choice(list(cls), plain)


def has_integer_keys(hint: Any) -> bool:
    while hasattr(hint, "__supertype__"):
        hint = hint.__supertype__
    return hint is not bool and int in getattr(hint, "__mro__", ())


def key_codec(hint: Any) -> Codec:
    """Returns the codec of a type as the key of a dict or a map."""
    inner = codec(hint)
    if has_integer_keys(hint):
        return Codec(lambda k: str(int(inner.encode(k))), lambda k: inner.decode(int(expect(k, str))))
    return Codec(lambda k: expect(inner.encode(k), str), inner.decode)
