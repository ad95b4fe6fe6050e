"""The connection of psycopg that the code of a transaction gets. It dies with that code.

A task that outlives the code, as after a failed `asyncio.gather`, would otherwise send its statements into the
transaction of the pool's next user. A session of SQLAlchemy dies by itself.
"""

import asyncio
import functools
import sys
from typing import Any

from .misuse import misuse

_LATE = "a statement comes after the end of its transaction's code, and does not run: await all statements in that code"


class Loan:
    def __init__(self, handle: Any) -> None:
        self.handle: Any = handle
        self.ended = False
        self.refusal: Exception | None = None  # of a late statement
        self._lock: object = None
        psycopg = sys.modules.get("psycopg")
        if psycopg and isinstance(handle, psycopg.BaseConnection):
            self.handle, self._lock = object.__new__(_guarded(handle.__class__)), handle.lock
            self.handle.__dict__, self.handle.pawl_loan = handle.__dict__, self

    async def drain(self) -> None:
        """Waits for the statements that the code started and did not await."""
        if isinstance(self._lock, asyncio.Lock):
            await asyncio.sleep(0)
            while self._lock.locked():
                async with self._lock:
                    pass
                await asyncio.sleep(0)


@functools.cache
def _guarded(base: Any) -> type[Any]:
    """Returns a subclass whose objects share the state of a connection. Unlike a proxy, it also guards their cursors."""

    def wait(self: Any, *args: object, **kwargs: object) -> object:  # each exchange with the server goes through it
        loan: Loan = self.pawl_loan
        if loan.ended:
            loan.refusal = misuse("bad_method", _LATE)
            raise loan.refusal
        return base.wait(self, *args, **kwargs)

    def leave_open(self: object) -> None:
        """The connection belongs to its pool."""

    return type(base.__name__, (base,), {"__slots__": ("pawl_loan",), "wait": wait, "__del__": leave_open})
