"""The parts that all codecs share."""

import dataclasses
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from .._wire.errors import Mismatch as Mismatch  # noqa: PLC0414 - the codecs import it from here

Convert = Callable[[Any], Any]

SIMPLE = frozenset((str, int, float, bool, bytes, type(None)))


@dataclasses.dataclass(frozen=True)
class Codec:
    encode: Convert
    decode: Convert
    whole: Codec | None = None  # see as_state


FAULTS = (ValueError, TypeError, ArithmeticError, RecursionError, LookupError)
"""The errors with which a conversion rejects a value."""


def placed(path: str, e: Exception) -> Mismatch:
    """Returns the error of a conversion, with the place of its value."""
    text = str(e) if isinstance(e, Mismatch) else f": {e}"
    if isinstance(e, RecursionError):
        text = " has too many levels, or contains itself"
    return Mismatch(path + (text if len(text) < 2000 else "..." + text[-200:]))


def at(path: str, convert: Convert, value: Any) -> Any:
    """Converts a value, and names its place in an error."""
    try:
        return convert(value)
    except FAULTS as e:
        raise placed(path, e) from None


def expect(value: Any, *kinds: type) -> Any:
    if type(value) in kinds or isinstance(value, kinds) and not isinstance(value, bool):
        return value
    advice = ": add the missing await" if hasattr(value, "__await__") else ""
    raise Mismatch(f" is {value!r:.60}, not {kinds[0].__name__}{advice}")


def to_record(path: str, codec: Codec, value: Any, spare: int = 24) -> Any:
    """Encodes a value with frames of the stack to spare, so that the deepest one can be read from deeper code."""
    if spare and value.__class__ not in SIMPLE:
        return to_record(path, codec, value, spare - 1)
    return at(path, codec.encode, value)


comparing = ContextVar("comparing", default=True)
"""Whether an encoder that runs foreign code reads its result back, and compares it with the value."""


storing = ContextVar("storing", default=False)
"""Whether the value is state, which lacks the computed fields of pydantic: they may differ without a write."""


def as_state(whole: Codec) -> Codec:
    """Returns the codec of a field or an entry of a map, from that of its type."""

    def encode(value: Any) -> Any:
        if value.__class__ in SIMPLE:
            return whole.encode(value)
        token = storing.set(True)
        try:
            return whole.encode(value)
        finally:
            storing.reset(token)

    return Codec(encode, whole.decode, whole)


def uncompared(path: str, codec: Codec, value: Any) -> Any:
    """Encodes a value that has just been decoded, and is recorded already."""
    token = comparing.set(False)
    try:
        return at(path, codec.encode, value)
    finally:
        comparing.reset(token)
