"""Finds out whether the calling thread has written inside an `atomic()` of Django that is still open.

The blocks in which a TestCase wraps its tests do not count, and neither do the writes that they alone enclose.
"""

import importlib
import sys
from collections.abc import Callable
from typing import Any

from .._values.statements import is_write


class _Blocks(list[Any]):
    """Replaces `atomic_blocks` of a connection, since Django has no signal for the beginning of a transaction."""

    written = False

    def is_open(self) -> bool:
        return any(not block._from_testcase for block in self)

    def append(self, block: Any, /) -> None:
        self.written = self.written and self.is_open()
        super().append(block)


def watch_atomic_blocks() -> None:
    """Listens to all connections from now on."""
    importlib.import_module("django.db.backends.signals").connection_created.connect(_watch)
    for connection in _connections_of_thread():
        _watch(connection)


def _watch(connection: Any, **_: object) -> _Blocks:
    if not isinstance(blocks := connection.atomic_blocks, _Blocks):
        connection.atomic_blocks = blocks = _Blocks(blocks)
        blocks.written = blocks.is_open()  # Pawl was imported too late to see its statements
    if _note_statement not in connection.execute_wrappers:
        connection.execute_wrappers.insert(0, _note_statement)  # an open execute_wrapper() removes the last one
    return blocks


def _note_statement(execute: Callable[..., Any], sql: Any, params: object, many: bool, context: Any) -> Any:
    result = execute(sql, params, many, context)
    if isinstance(blocks := context["connection"].atomic_blocks, _Blocks) and blocks and not blocks.written:
        is_composed = hasattr(sql, "as_string")  # by psycopg
        blocks.written = is_write(sql.as_string(context["cursor"].cursor) if is_composed else str(sql))
    return result


def _connections_of_thread() -> list[Any]:
    connections: Any = getattr(sys.modules.get("django.db"), "connections", None)
    if connections is None or "settings" not in vars(connections):  # Django has opened no connection
        return []
    return list(connections.all(initialized_only=True))


def has_written_in_atomic() -> bool:
    return any(blocks.written and blocks.is_open() for blocks in map(_watch, _connections_of_thread()))
