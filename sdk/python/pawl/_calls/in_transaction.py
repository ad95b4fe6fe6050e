"""Refuses a client's request inside a transaction that has written, whose rollback would not undo the request."""

from .._running.atomic_blocks import has_written_in_atomic, watch_atomic_blocks
from .._running.context import context
from .._running.imports import after_import
from .._running.misuse import misuse
from .._running.sessions import has_uncommitted_writes, watch_connections, watch_sessions

_OUTBOX = {"offer": "outbox_offer", "request": "outbox_offer", "cancel": "outbox_cancel", "cancel_run": "outbox_cancel"}


def watch_transactions() -> None:
    """The writes come before the request, so Pawl must listen before its first use."""
    after_import("django.db", watch_atomic_blocks)
    after_import("sqlalchemy", watch_connections)
    after_import("sqlalchemy.orm", watch_sessions)


def refuse_in_transaction(what: str) -> None:
    if (code := context.get()).run and not code.action:
        return
    if has_written_in_atomic():
        how = "with transaction.on_commit"
    elif has_uncommitted_writes():
        how = "once commit() has returned"
    else:
        return
    if code.action:  # its callbacks belong to the action, which may not send
        how = "once the action has returned"
    raise misuse(
        "bad_method",
        f"{what} is inside a transaction that has written, and a rollback would not undo it. Send it after the commit, "
        f"{how}, or as a part of the transaction, with pawl.{_OUTBOX.get(what, 'outbox')}",
    )
