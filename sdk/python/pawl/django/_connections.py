"""The connections of methods and workflows. Django itself manages connections only around a request.

A plain method keeps its thread while it waits for Pawl, and any number of methods may wait. So a thread has a
connection only while its method runs, whatever CONN_MAX_AGE says.
"""

import contextlib
from collections.abc import Generator

from asgiref.sync import SyncToAsync
from django import db  # type: ignore[import-untyped]

from .._running.context import Operation
from .._running.django import close_if_idle
from .._running.drivers import is_disconnect
from .._running.misuse import misuse
from .._running.run import Run
from .._running.waiting import running_loop
from .._values import stored_texts
from .._values.sqlstate import class_of
from .._wire.errors import Retry


@contextlib.contextmanager
def manage_connections(operation: Operation) -> Generator[None]:
    """Closes the connections at the end of a method, and retries a method or an action that has lost its connection."""
    try:
        yield
    except db.Error as e:
        if running_loop():  # the async ORM has its connections on one shared thread
            SyncToAsync.single_thread_executor.submit(db.close_old_connections)
        if is_disconnect(e) or class_of(e) in ("conflict", "outage"):
            raise Retry(f"{type(e).__name__}: {e}") from e
        raise
    finally:
        if operation.kind == "method" and not running_loop():
            db.connections.close_all()


def prepare_to_block(run: Run, op: str) -> None:
    """Closes the idle connections of this thread, and rejects a step whose record would outlast a rollback."""
    for connection in db.connections.all(initialized_only=True):
        if connection.in_atomic_block and (op == "act" or (run.is_workflow and op in ("wait", "await"))):
            text = stored_texts.step_in_atomic(run.name)
            if not run.replay:
                raise misuse("bad_method", text)
            run.park_unless_waived(text, f"{text}. Then resume the run")
        close_if_idle(connection)
