"""One try of a transaction that is an action. The Go package database explains the protocol."""

from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack
from dataclasses import dataclass
from typing import Any

from .._wire.errors import PawlError, Retry
from .context import cancelled, context
from .drivers import Driver, execute, is_disconnect, settled, state_of

_CLAIM_KEY = """INSERT INTO pawl_transactions AS t (key, invocation, root) VALUES (:key, :invocation, :root)
ON CONFLICT (key) DO UPDATE SET root = t.root
RETURNING created = now() AND result IS NULL, result, CAST(pg_current_xact_id() AS text)"""
_STORE_RESULT = """UPDATE pawl_transactions SET result = :result
WHERE key = :key AND CAST(pg_current_xact_id() AS text) = :xid RETURNING true"""

# How often one try runs a transaction that conflicts with others. It has certainly not committed, whereas a failed
# try is in doubt.
_CONFLICT_RUNS = 10

# Codes of PostgreSQL (SQLSTATE): a serialization failure or a deadlock; and all errors that a later try may not have.
_CONFLICTS = ("40001", "40P01")
_TRANSIENT = ("08", "40", "53", "57", "58", "25006", "25P03", "25P04", "55P03")
_UNDEFINED_TABLE = "42P01"

_ENDED_BY_CODE = "the code of the transaction has committed or rolled back: leave that to Pawl"


@dataclass
class Transaction:
    """An open transaction that has locked the row of a key."""

    driver: Driver
    connection: Any
    key: str
    inserted: bool  # the row, by this transaction
    result: str | None  # as it was found
    xid: str

    async def run(self, code: Callable[..., Any], *arguments: object) -> Any:
        """Runs the application's code."""
        async with AsyncExitStack() as stack:
            value = code(await self.driver.lend(stack, self.connection), *arguments)
            return await settled(value) if self.driver.is_async else value

    async def store(self, result: str | None) -> None:
        parameters = {"result": result, "key": self.key, "xid": self.xid}
        if await self.driver.first_row(self.connection, _STORE_RESULT, parameters) is None:
            raise PawlError("bad_method", _ENDED_BY_CODE)


Work = Callable[[Transaction], Awaitable[Any]]


async def try_transaction(driver: Driver, isolation: str | None, key: str, work: Work) -> Any:
    """Runs work in a transaction that holds the row of a key."""
    runs = 0
    while True:
        runs += 1
        try:
            return await _run(driver, isolation, key, work)
        except Exception as e:
            if state_of(e) in _CONFLICTS and runs < _CONFLICT_RUNS:
                continue
            if state_of(e).startswith(_TRANSIENT) or is_disconnect(e):
                raise Retry(f"{type(e).__name__}: {e}") from e
            raise


async def _run(driver: Driver, isolation: str | None, key: str, work: Work) -> Any:
    async with AsyncExitStack() as stack:
        connection = await driver.begin(stack)
        if isolation:
            await settled(execute(connection, f"SET TRANSACTION ISOLATION LEVEL {isolation}", {}))
        value = await work(await _claim(driver, connection, key))
        if cancelled():  # plain code is not interrupted
            raise Retry("the transaction was stopped before its commit")
        return value
    raise PawlError("bad_method", _ENDED_BY_CODE)  # psycopg has swallowed its exception Rollback


async def _claim(driver: Driver, connection: Any, key: str) -> Transaction:
    run = context.get().run
    assert run
    invocation = run.message["inv"]
    parameters = {"key": key, "invocation": invocation, "root": run.message.get("root", invocation)}
    try:
        return Transaction(driver, connection, key, *await driver.first_row(connection, _CLAIM_KEY, parameters))
    except Exception as e:
        if state_of(e) == _UNDEFINED_TABLE:
            raise PawlError("bad_method", "create the table pawl_transactions, with pawl database create") from e
        raise
