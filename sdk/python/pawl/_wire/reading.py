"""Parses the lines of the engine. A value that Python cannot read fails its own call, and not the connection."""

import json
import re
from collections.abc import Iterator
from typing import Any, NoReturn

from .errors import Mismatch
from .marks import restored
from .messages import Message

_TOKEN = re.compile(r'"[^"\\]*(?:\\.[^"\\]*)*"|[][{},:]')


class Unreadable:
    """Stands for a value that the parser has given up on. No codec accepts it."""

    def __init__(self, cause: Exception) -> None:
        self.what = "JSON with too many levels" if isinstance(cause, RecursionError) else "JSON with too long a number"

    def __repr__(self) -> str:
        return self.what

    def __iter__(self) -> NoReturn:
        raise Mismatch(f"the value is {self}")


def messages_of(lines: bytes) -> list[Message]:
    """Parses whole lines, without the last line's end."""
    try:
        batch: list[Message] = json.loads((b"[%b]" % lines.replace(b"\n", b",")).decode())
    except RecursionError, ValueError:
        batch = [_message_of(line) for line in lines.split(b"\n")]
    return [restored(m) if "marks" in m else m for m in batch]


def _message_of(line: bytes) -> Any:
    try:
        return _parse(line.decode(), "line")
    except UnicodeDecodeError:
        m = _parse(line.decode(errors="replace"), "line")
        if m["op"] != "done" or "state" in m:  # an actor must not continue with a changed state
            raise
    return m | {"error": {"code": "bad_payload", "message": "the answer is not UTF-8", "pawl": True}}


def _parse(text: str, name: str) -> Any:
    try:
        return json.loads(text)
    except json.JSONDecodeError:
        raise
    except (RecursionError, ValueError) as e:
        if name not in ("line", "state", "error"):
            return Unreadable(e)
    return {member: _parse(value, member if name == "line" else "") for member, value in _members(text)}


def _members(text: str) -> Iterator[tuple[str, str]]:
    """Yields the names and the texts of an object's fields."""
    depth, name, start = 0, "", 0
    for token in _TOKEN.finditer(text):
        if depth == 1 and token[0] == ":":
            start = token.end()
        elif depth == 1 and token[0] in ",}":
            yield name, text[start : token.start()]
            start = 0
        elif depth == 1 and not start:
            name = json.loads(token[0])
        depth += (token[0] in "[{") - (token[0] in "]}")
