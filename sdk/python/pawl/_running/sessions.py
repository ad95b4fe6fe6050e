"""Finds the sessions of SQLAlchemy in which the calling code has uncommitted writes.

A session begins a transaction for any read, even for an attribute after a commit, so an open transaction alone says nothing.
"""

import importlib
import sys
import threading
import weakref
from contextvars import ContextVar
from typing import Any

_used: ContextVar[tuple[weakref.ref[Any], ...]] = ContextVar("pawl sessions", default=())  # by this thread or task
_written: weakref.WeakSet[Any] = weakref.WeakSet()  # the sessions that have sent a write in their present transaction
_watching = threading.Lock()  # it is never released


def watch_sessions() -> None:
    """Listens to all sessions from now on, if the program has imported the ORM."""
    orm: Any = sys.modules.get("sqlalchemy.orm")
    if hasattr(orm, "ORMExecuteState") and hasattr(orm, "Session") and _watching.acquire(blocking=False):
        listen = importlib.import_module("sqlalchemy.event").listen
        listen(orm.Session, "after_begin", _note_use)
        listen(orm.Session, "after_attach", _note_use)
        listen(orm.Session, "after_flush", _note_write)
        listen(orm.Session, "do_orm_execute", _note_statement)
        listen(orm.Session, "after_transaction_end", _note_end)


def _open_sessions() -> list[Any]:
    sessions = (ref() for ref in _used.get())
    return [s for s in sessions if s is not None and getattr(s.get_transaction(), "is_active", False)]


def _note_use(session: Any, *_: object) -> None:
    if not any(ref() is session for ref in _used.get()):
        _used.set(tuple(map(weakref.ref, [*_open_sessions(), session])))


def _note_write(session: Any, *_: object) -> None:
    _note_use(session)
    _written.add(session)


def _note_statement(state: Any) -> None:
    if state.is_insert or state.is_update or state.is_delete:
        _note_write(state.session)


def _note_end(session: Any, transaction: Any) -> None:
    if transaction.parent is None:
        _written.discard(session)


def has_uncommitted_writes() -> bool:
    watch_sessions()
    return any(s in _written or s.new or s.deleted or s.dirty for s in _open_sessions())
