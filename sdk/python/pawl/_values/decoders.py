"""The types of answers by name. The engine lets a host decode an answer before it counts, so validators can refuse it."""

from typing import Any

from .._wire.messages import Message
from .codec import at
from .data import codec
from .ending import ending

_types: dict[str, Any] = {}


def decoder_of(hint: Any) -> str:
    """Returns the name of a type, which is the same in each process of the application."""
    _types[name := repr(hint)] = hint
    return name


def verdict(name: str, answer: Any) -> Message:
    """Returns the fields of a `decoded`."""
    if name not in _types:
        return {"unknown": True}
    try:
        at("the answer", codec(_types[name]).decode, answer)
    except Exception as e:  # noqa: BLE001 - a validator may raise anything
        return {"error": ending(e)["error"]}
    return {}
