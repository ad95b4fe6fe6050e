"""Warns of a client's request inside a transaction of the application, whose rollback would not undo the request."""

import logging

from .._running.callers import caller, place_of
from .._running.context import context
from .._running.django import is_in_atomic
from .._running.misuse import log_once
from .._running.sessions import has_uncommitted_writes

_OUTBOX = {"offer": "outbox_offer", "request": "outbox_offer", "cancel": "outbox_cancel", "cancel_run": "outbox_cancel"}


def warn_in_transaction(what: str) -> None:
    if context.get().run:
        return
    if is_in_atomic():
        after_commit, handle = "in transaction.on_commit", "connection"
    elif has_uncommitted_writes():
        after_commit, handle = "after session.commit()", "session"
    else:
        return
    text = (
        f"{place_of(caller())}: {what} is sent inside an open transaction, and a rollback will not undo it. "
        f"Send it {after_commit}, or with the commit through pawl.{_OUTBOX.get(what, 'outbox')}({handle}, ...)"
    )
    log_once(logging.WARNING, text)
