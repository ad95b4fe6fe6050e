"""Notices a commit that was canceled while it waited for a synchronous replica. The Go package database explains the case."""

import contextlib
from collections.abc import Generator
from typing import Any

from .._wire.errors import Retry

_SOURCE = "SyncRepWaitForLSN"  # the warning has no code of its own, and the server translates its text
_UNCONFIRMED = "no synchronous replica has confirmed the commit: start the replica, or clear synchronous_standby_names"


@contextlib.contextmanager
def confirmed_by_replica(native: Any) -> Generator[None]:
    """Raises Retry if PostgreSQL warns of such a commit during the block. It takes a connection of psycopg, psycopg2 or asyncpg."""
    sources: list[str] = []
    earlier = list(getattr(native, "notices", ()))  # psycopg2 keeps the texts of the last 50

    def note(*arguments: Any) -> None:
        sources.extend(getattr(arguments[-1], name, "") for name in ("source_function", "server_source_function"))

    with contextlib.ExitStack() as listening:
        for handler in ("notice_handler", "log_listener"):
            if hasattr(native, f"add_{handler}"):
                getattr(native, f"add_{handler}")(note)
                listening.callback(getattr(native, f"remove_{handler}"), note)
        yield
    texts = [str(text) for text in getattr(native, "notices", ()) if not any(text is old for old in earlier)]
    if _SOURCE in sources or any("canceling wait for synchronous replication" in text for text in texts):
        raise Retry(_UNCONFIRMED)
