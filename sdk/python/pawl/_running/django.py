"""Transactions and connections of Django, which is imported only when its objects are used.

Django has one connection for each thread and alias. The ORM joins a transaction by running on the transaction's thread.
"""

import contextlib
import importlib
import logging
from collections.abc import Generator
from typing import Any

from .misuse import misuse

# QuerySet.iterator keeps a cursor open between transactions.
_HAS_SESSION_STATE = """SELECT EXISTS (SELECT FROM pg_cursors WHERE is_holdable)
OR EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())"""


def close_if_idle(connection: Any) -> None:
    """Closes a connection to PostgreSQL that has no transaction, cursor or advisory lock. Its next use reopens it."""
    if connection.vendor != "postgresql" or connection.connection is None or not connection.autocommit:
        return
    with contextlib.suppress(connection.Database.Error), connection.connection.cursor() as cursor:
        cursor.execute(_HAS_SESSION_STATE)
        if cursor.fetchone()[0]:
            return
    connection.close()


@contextlib.contextmanager
def outermost_atomic(alias: str) -> Generator[Any]:
    """Yields the connection of this thread, in a transaction that commits at the end of the block."""
    transaction = importlib.import_module("django.db.transaction")
    connection = transaction.get_connection(alias)
    was_open, commits = connection.connection is not None, list[bool]()
    try:
        if not connection.get_autocommit():
            raise misuse("bad_method", "transact must commit: call it outside of atomic(), and leave AUTOCOMMIT on")
        with transaction.atomic(alias):
            connection.on_commit(lambda: commits.append(True))
            yield connection
    except Exception:
        if not commits:
            raise
        logging.getLogger("pawl").exception("a function of on_commit has raised; its transaction has committed")
    finally:
        close_if_idle(connection) if was_open else connection.close()
