"""Finds the sessions and connections of SQLAlchemy in which the calling code has uncommitted writes.

A session begins a transaction for any read, even for an attribute after a commit, so an open transaction alone says nothing.
A write belongs to the session that has joined its connection, if any: the connection of a test stays in its transaction
when that session commits.
"""

import importlib
import os
import weakref
from contextvars import ContextVar
from typing import Any

from .._values.statements import is_write

_used: ContextVar[tuple[weakref.ref[Any], ...]] = ContextVar("pawl sessions", default=())  # by this thread or task
_written: weakref.WeakSet[Any] = weakref.WeakSet()  # the outermost transactions that have sent a write
_joined = weakref.WeakKeyDictionary[Any, weakref.ref[Any]]()  # the newest session of each transaction of a connection
_of_tests: weakref.WeakSet[Any] = weakref.WeakSet()  # the connections whose transaction a fixture of pytest has begun


def watch_connections() -> None:
    listen, engine = (
        importlib.import_module("sqlalchemy.event").listen,
        importlib.import_module("sqlalchemy.engine").Engine,
    )
    listen(engine, "begin", _note_begin)
    listen(engine, "after_cursor_execute", _note_statement)


def watch_sessions() -> None:
    listen, session = (
        importlib.import_module("sqlalchemy.event").listen,
        importlib.import_module("sqlalchemy.orm").Session,
    )
    listen(session, "after_begin", _note_join)
    listen(session, "after_attach", _note_use)


def _open() -> list[Any]:
    """Returns the sessions and connections of this thread or task that are in a transaction."""
    used = (ref() for ref in _used.get())
    return [one for one in used if one is not None and getattr(one.get_transaction(), "is_active", False)]


def _note_use(used: Any, *_: object) -> None:
    if not any(ref() is used for ref in _used.get()):
        _used.set(tuple(map(weakref.ref, [*_open(), used])))


def _note_join(session: Any, _: object, connection: Any) -> None:
    _note_use(session)
    if transaction := connection.get_transaction():
        _joined[transaction] = weakref.ref(session)


def _is_in_fixture() -> bool:
    return os.environ.get("PYTEST_CURRENT_TEST", "").endswith("(setup)")


def _note_begin(connection: Any) -> None:
    if _is_in_fixture():
        _of_tests.add(connection)
    else:
        _of_tests.discard(connection)


def _note_statement(connection: Any, _cursor: object, statement: str, *_: object) -> None:
    if not is_write(statement) or (transaction := connection.get_transaction()) is None:
        return
    if connection._is_autocommit_isolation() or _is_in_fixture():
        return
    if transaction in _joined:
        writer = _joined[transaction]()
    else:
        writer = None if connection in _of_tests else connection
    if writer is not None and (own := writer.get_transaction()) is not None:
        _note_use(writer)
        _written.add(own)


def _has_unflushed(used: Any) -> bool:
    is_session = hasattr(used, "is_modified")
    return is_session and bool(used.new or used.deleted or any(map(used.is_modified, used.dirty)))


def has_uncommitted_writes() -> bool:
    return any(used.get_transaction() in _written or _has_unflushed(used) for used in _open())
