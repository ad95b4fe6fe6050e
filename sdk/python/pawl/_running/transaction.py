"""One attempt of a transaction that is an action. The Go package database explains the protocol."""

import inspect
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack, ExitStack
from dataclasses import dataclass
from typing import Any, Literal

from .._values.sqlstate import UNDEFINED_TABLE, class_of, state_of
from .._wire.errors import ActionFault, PawlError, Retry
from .context import cancelled, context
from .drivers import Driver, execute, is_disconnect, native_connection, settled
from .endings import kind_of
from .loan import Loan
from .misuse import misuse
from .replica import confirmed_by_replica
from .unfinished import finish, finish_async

_CLAIM_KEY = """INSERT INTO pawl_transactions AS t (key, invocation, root, result)
SELECT CAST(:key AS text), CAST(:invocation AS text), CAST(:root AS text), 'open' FROM set_config('pawl.owner', :owner, true),
set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes,
set_config('client_min_messages', replace(current_setting('client_min_messages'), 'error', 'warning'), true) AS warns
ON CONFLICT (key) DO UPDATE SET root = t.root
RETURNING CASE WHEN result IS NULL THEN 'closed' WHEN result <> 'open' THEN 'committed'
WHEN created = now() THEN 'new' ELSE 'open' END,
result, CAST(pg_current_xact_id() AS text), current_setting('role'), current_setting('search_path')"""
_SET_SETTINGS = "set_config('role', :role, true) || set_config('search_path', :path, true)"
_SWAP_SETTINGS = f"""SELECT current_setting('role'), current_setting('search_path'), {_SET_SETTINGS}
WHERE CAST(pg_current_xact_id() AS text) = :xid"""
_STORE_RESULT = f"UPDATE pawl_transactions SET result = :result WHERE key = :key RETURNING {_SET_SETTINGS}"

# How often one attempt runs a transaction that conflicts with others. It has certainly not committed, whereas a failed
# attempt is in doubt.
_CONFLICT_RUNS = 10

_ENDED_BY_CODE = "the code of the transaction has committed or rolled back: leave that to Pawl"


@dataclass
class Transaction:
    """An open transaction that has locked the row of a key."""

    driver: Driver
    connection: Any
    key: str
    state: Literal["new", "committed", "closed", "open"]  # as it was found
    result: str | None
    xid: str
    role: str
    search_path: str
    loan: Loan | None = None

    async def run(self, code: Callable[..., Any], *arguments: object, drops_result: bool = False) -> Any:
        """Runs the application's code."""
        async with AsyncExitStack() as stack:
            loan = self.loan = Loan(await self.driver.lend(stack, self.connection))
            try:
                value = code(loan.handle, *arguments)
                if self.driver.is_async:
                    value = await settled(value)
                    if drops_result:
                        await finish_async(value)
                    await loan.drain()
                elif inspect.iscoroutine(value):
                    value.close()
                    raise misuse(
                        "bad_method", "the code of a transaction is async, and needs an async pool or sessionmaker"
                    )
                elif drops_result:
                    finish(value)
                return value
            finally:
                loan.ended = True

    async def claim(self, key: str) -> Transaction:
        """Claims another key in the same transaction."""
        return await _claim(self.driver, self.connection, key)

    async def store(self, result: str | None) -> None:
        """Writes the result. With None it closes the key."""
        role, path, _ = await self._row(_SWAP_SETTINGS, role=self.role, path=self.search_path, xid=self.xid)
        await self._row(_STORE_RESULT, result=result, key=self.key, role=role, path=path)

    async def _row(self, statement: str, **parameters: str | None) -> Any:
        if (row := await self.driver.first_row(self.connection, statement, parameters)) is None:
            raise _ended_by_code(self.key)
        return row


def _ended_by_code(key: str) -> ActionFault:
    advice = f"Then undo its statements, delete the key {key} from pawl_transactions, and resume the invocation"
    return ActionFault(f"{_ENDED_BY_CODE}. {advice}")


Work = Callable[[Transaction], Awaitable[Any]]


async def try_transaction(driver: Driver, isolation: str | None, key: str, work: Work) -> Any:
    """Runs work in a transaction that holds the row of a key.

    An error counts only when a second transaction has found no row, since the code may have committed before it failed.
    After a declared error that transaction closes the action's key, if an earlier attempt may still commit.
    """
    own, worked, closes = context.get().own, False, False
    assert own
    own.facts |= {"place": "transaction", "for_key": False}

    async def first(tx: Transaction) -> Any:
        nonlocal worked
        worked = True
        own.facts["key_closed"] = tx.state == "closed" and key == own.key
        return await work(tx)

    try:
        return await _run_past_conflicts(driver, isolation, key, first)
    except Exception as e:
        if isinstance(e, (Retry, ActionFault)) or class_of(e) != "final":
            raise
        failure = e
    state = state_of(failure) if worked else ""
    rejection = {"rolled_back": True} if state else {}
    is_refusal = state[:2] not in own.closes_unless.split() if state else kind_of(failure) == "refusal"

    async def confirm(tx: Transaction) -> Any:
        nonlocal closes
        closes = tx.state == "new" and is_refusal and key == own.key and bool(own.closes_unless)
        if closes:
            return await tx.store(None)
        if tx.state != "new":
            return await first(tx)
        own.facts |= rejection
        raise failure

    value = await _run_past_conflicts(driver, isolation, key, confirm)
    if not closes:
        return value
    own.facts |= rejection | {"for_key": True}
    raise failure


async def _run_past_conflicts(driver: Driver, isolation: str | None, key: str, work: Work) -> Any:
    runs = 0
    while True:
        runs += 1
        try:
            with ExitStack() as after_commit:
                return await _run(driver, isolation, key, work, after_commit)
        except Exception as e:
            if class_of(e) == "conflict" and runs < _CONFLICT_RUNS:
                continue
            if is_disconnect(e):
                raise Retry(f"{type(e).__name__}: {e}") from e
            raise


async def _run(driver: Driver, isolation: str | None, key: str, work: Work, after_commit: ExitStack) -> Any:
    async with AsyncExitStack() as stack:
        connection = await driver.begin(stack)
        if isolation:
            await settled(execute(connection, f"SET TRANSACTION ISOLATION LEVEL {isolation}", {}))
        tx = await _claim(driver, connection, key)
        value = await work(tx)
        if tx.loan and tx.loan.refusal:
            raise tx.loan.refusal
        if cancelled():  # plain code is not interrupted
            raise Retry("the transaction was stopped before its commit")
        after_commit.enter_context(confirmed_by_replica(native_connection(connection)))
        return value
    raise PawlError("bad_method", _ENDED_BY_CODE)  # psycopg has swallowed its exception Rollback


async def _claim(driver: Driver, connection: Any, key: str) -> Transaction:
    run = context.get().run
    assert run
    invocation, key = run.message["inv"], run.message.get("prefix", "") + key
    parameters = {"key": key, "invocation": invocation, "root": run.message.get("root", invocation)}
    parameters["owner"] = run.message.get("owner", "")
    try:
        tx = Transaction(driver, connection, key, *await driver.first_row(connection, _CLAIM_KEY, parameters))
    except Exception as e:
        if state_of(e) == UNDEFINED_TABLE:
            raise PawlError(
                "bad_method",
                "the database has no table pawl_transactions: create it with the command pawl database create",
            ) from e
        raise
    if tx.state == "open":
        raise _ended_by_code(key)
    return tx
