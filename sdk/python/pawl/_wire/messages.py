"""The messages of docs/reference/protocol.md."""

import json
from datetime import datetime, timezone
from typing import Any

from .duration import Duration as Duration
from .duration import seconds as seconds

Message = dict[str, Any]

dumps = json.JSONEncoder(ensure_ascii=False, allow_nan=False, check_circular=False, separators=(",", ":")).encode


def stamp(t: datetime) -> str:
    if t.utcoffset() is None:
        raise ValueError(f"{t} has no time zone: use pawl.now(), or give tzinfo")
    return t.astimezone(timezone.utc).isoformat().replace("+00:00", "Z")


def moment(when: Duration | datetime | None) -> Message:
    """Returns the fields of a message for a delay or a time."""
    if when is None:
        return {}
    return {"at": stamp(when)} if isinstance(when, datetime) else {"after": seconds(when)}


def text(what: str, value: object) -> str:
    """Returns a name or a key. For a value of another type, the engine would end the connection."""
    if not isinstance(value, str) or not value:
        raise TypeError(f"{what} must be a str that is not empty; it is {value!r}")
    value.encode()  # raises for a lone surrogate
    return value
