"""The errors of a database by their SQLSTATE, as in the table of docs/reference/database.md."""

from collections.abc import Iterator
from typing import Literal

from .._wire.errors import PawlException

Class = Literal["final", "conflict", "outage", "overload"]

UNDEFINED_TABLE = "42P01"
_PROTOCOL_VIOLATION = "08P01"  # such as a missing parameter

_PREFIXES: dict[Class, tuple[str, ...]] = {  # the first match counts
    "final": (_PROTOCOL_VIOLATION, "40002"),
    "conflict": ("40001", "40P01"),
    "outage": ("08", "40003", "53300", "57P"),
    "overload": ("40", "53", "57", "58", "25006", "25P03", "25P04", "55P03"),
}


def causes(e: BaseException | None) -> Iterator[BaseException]:
    """Yields an error and those from which it was raised. The causes of a Failure do not count."""
    for _ in range(8):
        if e is None or isinstance(e, PawlException):
            return
        yield e
        e = e.__cause__


def state_of(e: BaseException) -> str:
    """Returns the SQLSTATE of an error, or "" if the server has not sent it."""
    for cause in causes(e):
        state = getattr(cause, "sqlstate", None) or getattr(cause, "pgcode", None)
        if state == _PROTOCOL_VIOLATION and any(map(_is_fatal, causes(cause))):
            return "08006"  # PgBouncer reports each lost connection as a fatal protocol violation
        if state:
            return str(state)
    return ""


def _is_fatal(e: BaseException) -> bool:
    return getattr(getattr(e, "diag", e), "severity", None) == "FATAL"


def class_of(e: BaseException) -> Class:
    state = state_of(e)
    for name, prefixes in _PREFIXES.items():
        if state.startswith(prefixes):
            return name
    return "final"
