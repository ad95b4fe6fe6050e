"""Transactions in the application's own PostgreSQL as actions, and tells as a part of a transaction."""

import asyncio
import functools
import inspect
import os
from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from typing import Any, Generic, Literal, ParamSpec, Protocol, TypeVar, get_args, overload

from .._running.callers import caller, place_of
from .._running.context import context
from .._running.databases import add_database
from .._running.drivers import driver_of, execute, has_autocommitted
from .._running.misuse import misuse
from .._running.pruned import check_not_pruned
from .._running.readings import lost_by
from .._running.transaction import Transaction, Work, try_transaction
from .._running.waiting import Done, block, running_loop
from .._values.annotations import parameters_of
from .._values.data import Codec, at, codec, hint_in, loose
from .._values.structure import copy_of
from .._wire.errors import ActionFault, PawlError
from .._wire.marks import from_recorded, recorded
from .._wire.messages import Message, dumps, text
from .actor import Actor
from .calls import WorkflowRef
from .flow import TRANSACTION, AtLeastSix, GivenOption, Option, act, act_on_with, undone_id
from .many import start_members
from .outbox_in_tests import RETURNING_RECEIPT, announce, is_in_test
from .sending import Unsent
from .target import target_of

P = ParamSpec("P")
R = TypeVar("R")
T = TypeVar("T")
Tx = TypeVar("Tx")
Tx_co = TypeVar("Tx_co", covariant=True)

Isolation = Literal["read committed", "repeatable read", "serializable"]

_INSERT_TELL = """INSERT INTO pawl_outbox (type, id, method, input, labels)
SELECT :type, :id, :method, CAST(CAST(:input AS text) AS json), CAST(CAST(:labels AS text) AS json)
FROM set_config('pawl.sender', :app, true),
set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), true) AS flushes"""


class _Pool(Protocol[Tx_co]):
    def connection(self) -> AbstractContextManager[Tx_co]: ...


class _AsyncPool(Protocol[Tx_co]):
    def connection(self) -> AbstractAsyncContextManager[Tx_co]: ...


class _DjangoConnection(Protocol):
    in_atomic_block: bool


class Database(Generic[Tx]):
    """Runs transactions on your PostgreSQL database as actions, so that each commits once: `db = Database(pool)`.

    The database needs the tables that `pawl database schema` prints. `source` decides what your code receives as `tx`:

    - A pool of psycopg_pool gives it a connection.
    - A sessionmaker of SQLAlchemy 2 gives it a session.
    - With `django.db.connection`, your code runs inside `atomic()`, so the ORM joins the transaction.

    With a synchronous source, write plain functions; Pawl runs them in a thread if the calling method is async. An
    async source needs an async method or workflow. Without `isolation`, transactions use the connection's isolation
    level.
    """

    def __init__(
        self,
        source: _Pool[Tx] | _AsyncPool[Tx] | Callable[[], Tx] | _DjangoConnection,
        *,
        isolation: Isolation | None = None,
    ) -> None:
        if isolation is not None and isolation not in get_args(Isolation):
            raise ValueError(f"the isolation level is {isolation!r}: use one of {get_args(Isolation)}")
        self._driver, self._isolation = driver_of(source), isolation
        self._source = source  # the list of databases has only a weak reference
        add_database(source)

    @overload
    def transact(
        self, actor: Actor, name: str, code: Callable[[Tx], R], /, *options: Option, returns: object = None
    ) -> R: ...
    @overload
    def transact(self, name: str, code: Callable[[Tx], R], /, *options: Option, returns: object = None) -> R: ...
    def transact(self, *args: Any, returns: object = None) -> Any:
        """Runs `code(tx)` in a transaction that commits once, even across crashes: `db.transact(self, name, code)`.

        The transaction is an action with this name. Pawl stores the result in the same commit, so a retry returns the
        stored result instead of running the statements again. In a workflow, leave out `self`, and prefer
        `transact_on`. If the result is not plain JSON, annotate the function's return type or pass `returns`.

        The code runs again after a serialization failure, a deadlock, a timeout or a lost connection, so it should have
        no effect outside of the transaction. Any other exception rolls the transaction back, and is treated as in
        `act`. The options are those of `act`. If you pass an undo, the undo's method should call `revert`.
        """
        actor, name, code, options = _parts(args)
        returns = _hint(code, "return") if returns is None else returns
        work = _committing(name, returns, code)

        def try_once(key: str) -> Any:
            return self._try(key, work)

        return _act(*actor, name, self._code(try_once), *options, TRANSACTION, returns=returns)

    @overload
    def transact_on(
        self, actor: Actor, name: str, code: Callable[[Tx, T], R], input: T, /, *options: Option, returns: object = None
    ) -> R: ...
    @overload
    def transact_on(
        self, name: str, code: Callable[[Tx, T], R], input: T, /, *options: Option, returns: object = None
    ) -> R: ...
    @overload
    def transact_on[A, B, R](
        self,
        actor: Actor,
        name: str,
        code: Callable[[Tx, A, B], R],
        a: A,
        b: B,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on[A, B, R](
        self, name: str, code: Callable[[Tx, A, B], R], a: A, b: B, /, *options: GivenOption, returns: object = None
    ) -> R: ...
    @overload
    def transact_on[A, B, C, R](
        self,
        actor: Actor,
        name: str,
        code: Callable[[Tx, A, B, C], R],
        a: A,
        b: B,
        c: C,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on[A, B, C, R](
        self,
        name: str,
        code: Callable[[Tx, A, B, C], R],
        a: A,
        b: B,
        c: C,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on[A, B, C, D, R](
        self,
        actor: Actor,
        name: str,
        code: Callable[[Tx, A, B, C, D], R],
        a: A,
        b: B,
        c: C,
        d: D,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on[A, B, C, D, R](
        self,
        name: str,
        code: Callable[[Tx, A, B, C, D], R],
        a: A,
        b: B,
        c: C,
        d: D,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on[A, B, C, D, E, R](
        self,
        actor: Actor,
        name: str,
        code: Callable[[Tx, A, B, C, D, E], R],
        a: A,
        b: B,
        c: C,
        d: D,
        e: E,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on[A, B, C, D, E, R](
        self,
        name: str,
        code: Callable[[Tx, A, B, C, D, E], R],
        a: A,
        b: B,
        c: C,
        d: D,
        e: E,
        /,
        *options: GivenOption,
        returns: object = None,
    ) -> R: ...
    @overload
    def transact_on(
        self, actor: Actor, name: str, code: Callable[..., R], /, *six_or_more: *AtLeastSix, returns: object = None
    ) -> R: ...
    @overload
    def transact_on(
        self, name: str, code: Callable[..., R], /, *six_or_more: *AtLeastSix, returns: object = None
    ) -> R: ...
    def transact_on(self, *args: Any, returns: object = None) -> Any:
        """Like `transact`, but passes arguments: `db.transact_on("status", mark, "paid")` runs `mark(tx, "paid")`.

        Prefer it in a workflow, because a replay then matches the transaction by both its name and its arguments, as with
        `act_on`. The arguments must be serializable.
        """
        actor, name, code, rest = _parts(args)
        if not rest:
            raise TypeError(f'the transaction "{name}" needs an input: write db.transact_on(name, code, input)')
        returns = _hint(code, "return") if returns is None else returns
        work = _committing(name, returns, code)

        def try_once(*arguments: object, key: str) -> Any:
            return self._try(key, lambda tx: work(tx, *arguments))

        return act_on_with((*actor, name, code, *rest), None, None, returns, self._code(try_once, with_input=True))

    @overload
    def revert(self, actor: Actor, name: str, code: Callable[[Tx, Any], object], /, *options: Option) -> Any: ...
    @overload
    def revert(self, name: str, code: Callable[[Tx, Any], object], /, *options: Option) -> Any: ...
    def revert(self, *args: Any) -> Any:
        """Compensates for a transaction. Call it in the method that you passed as the undo of that `transact`.

        If the original transaction committed, Pawl runs `code(tx, result)`, and its statements commit once. `result` is
        the original result, decoded as the type of that parameter. If the original did not commit, `code` does not run,
        and Pawl makes sure that the original can never commit. In the undo of a call or of an ordinary action, `code`
        never runs. In async code, await it.

        Pawl parks the undo if you revert a committed transaction a second time, or if the transaction's row may have
        been pruned from pawl_transactions.
        """
        actor, name, code, options = _parts(args)
        what = f'the result that "{name}" undoes'
        kind: Codec = at(what, codec, _hint(code, _second_parameter(code)))

        async def work(receipt: Transaction, action: str, undo: Message) -> None:
            if receipt.state == "committed" and receipt.result != action:
                advice = "move the statements into that revert, or use transact for them"
                raise ActionFault(f"another revert already undid this transaction: {advice}")
            if receipt.state == "new":
                undone = await receipt.claim(undone_id())
                if undone.state == "new":
                    await check_not_pruned(undone, undo)
                if committed := undone.state == "committed":
                    await receipt.run(code, _undone_result(what, kind, _result_of(undone), undo), drops_result=True)
                await receipt.store(action if committed else None)
                await undone.store(None)

        def one_try(key: str) -> Any:
            run = context.get().run
            if not (run and undone_id()):
                raise misuse("bad_method", "revert works only in the method that the undo of a transaction names")
            return self._try(run.message["inv"], lambda receipt: work(receipt, dumps(key), run.message))

        return _act(*actor, name, self._code(one_try), *options, TRANSACTION, returns=Any)

    def _code(self, one_try: Callable[..., Any], with_input: bool = False) -> Callable[..., Any]:
        """Returns the function of an action. On an event loop it is async, so that act leaves the choice of a thread to `_try`."""

        async def awaited(key: str) -> Any:
            return await one_try(key)

        async def awaited_on(*arguments: object, key: str) -> Any:
            return await one_try(*arguments, key=key)

        if running_loop():
            return awaited_on if with_input else awaited
        return one_try

    def _try(self, key: str, work: Work) -> Any:
        if running_loop() and not self._driver.is_async:
            return asyncio.to_thread(self._try, key, work)  # its few threads leave a pool's connections to others too
        if self._driver.is_async and not running_loop():
            raise misuse("bad_method", "a plain method needs a plain pool or sessionmaker, and this one is async")
        trying = try_transaction(self._driver, self._isolation, key, work)
        return trying if self._driver.is_async else block(trying)


_act: Callable[..., Any] = act


def _committing(name: str, returns: object, code: Callable[..., Any]) -> Callable[..., Awaitable[Any]]:
    """Returns the work that runs the code, unless its result is stored."""
    what = f'the result of the transaction "{name}"'
    kind: Codec = at(what, codec, returns)

    async def work(tx: Transaction, *input: object) -> Any:
        if tx.state != "new":
            return at(what, kind.decode, _result_of(tx))
        value = await tx.run(code, *copy_of(input))  # a conflict repeats it
        await tx.store(recorded(at(what, kind.encode, value)))
        return value

    return work


def _undone_result(what: str, kind: Codec, stored: Any, undo: Message) -> Any:
    """The code of a revert may declare a part of the result, so only a result of a newer release must fit as a whole."""
    value = at(what, kind.decode, stored)
    for lost in lost_by(what, kind, stored, value) if "from_newer" in undo else ():
        raise ActionFault(f"a newer release has stored {lost.path}, which the type lacks: deploy that release")
    return value


def _second_parameter(code: Callable[..., Any]) -> str:
    return [*(p.name for p in parameters_of(code)), "", ""][1]


def _parts(args: tuple[Any, ...]) -> tuple[tuple[Any, ...], str, Callable[..., Any], tuple[Any, ...]]:
    """Splits the arguments of transact or revert into the actor, if there is one, the name, the code and the options."""
    first = 1 if args and isinstance(args[0], Actor) else 0
    if len(args) < first + 2 or not callable(args[first + 1]):
        raise TypeError("a transaction needs a name and a function: write db.transact(self, name, lambda tx: ...)")
    return args[:first], args[first], args[first + 1], args[first + 2 :]


def _hint(code: Callable[..., Any], name: str) -> Any:
    return hint_in(code, name) if inspect.isroutine(code) else Any


def _result_of(tx: Transaction) -> Any:
    if tx.result is None:
        raise PawlError("bad_method", "the key of the transaction is closed: its undo has run")
    if tx.result == "erased":
        advice = "erase this invocation too, or skip it"
        raise ActionFault(f"the transaction has committed, and an erasure has removed its result: {advice}")
    return from_recorded(tx.result)


def outbox(tx: object, method: Callable[P, object], /, *args: P.args, **kwargs: P.kwargs) -> Done:
    """Starts a workflow or a method if, and only if, your open database transaction commits.

    Use `outbox(tx, order.ref(id), purchase)` instead of `start` when a request also writes to your database. With
    `start`, a crash or a rollback could leave you with the row but no run, or with the run but no row.

    `tx` is a connection or a cursor of psycopg or Django, or a session or a connection of SQLAlchemy. If it is async,
    await the result. The function only inserts a row into `pawl_outbox`, so it needs no engine. The engine delivers the
    rows if you set its option `outbox`: see `connect`.
    """
    tell = target_of(method).members(args, kwargs)
    row = {"type": tell["to"][0], "id": tell["to"][1], "method": tell["method"]}
    row["input"] = recorded(tell["input"]) if "input" in tell else None
    row["labels"] = dumps(context.get().labels or {})
    return _insert("outbox", tx, row)


def outbox_offer(
    tx: object,
    actor: Actor | WorkflowRef[..., Any],
    name: str,
    value: object,
    *,
    key: str | None = None,
    or_start_next: tuple[object, ...] | None = None,
) -> Done:
    """Sends an event to a run or an actor if, and only if, your open database transaction commits.

    It combines `offer` and `outbox`. To start the run as well, also call `outbox` for it. `or_start_next=(input,)`
    works like `or_start=(input,), next_run=True` in `offer`. To get the run's reply, call `request` with the same key
    after the commit.
    """
    labels = {"name": text("the name of an event", name), "key": "" if key is None else text("a key", key)}
    if or_start_next is not None and "input" in (start := start_members(actor, or_start_next)):
        labels["input"] = recorded(start["input"])
    method = "@offer" if or_start_next is None else "@offer_next_run"
    row = {"type": actor.__pawl_type__, "id": actor.id, "method": method, "labels": dumps(labels)}
    return _insert("outbox_offer", tx, row | {"input": recorded(loose("the event", value))})


def outbox_cancel(tx: object, run: WorkflowRef[..., Any], reason: str = "") -> Done:
    """Cancels a run if, and only if, your open database transaction commits.

    It works like `cancel_run` with `or_wait`.
    """
    row = {"type": run.__pawl_type__, "id": run.id, "method": "@cancel", "labels": "{}"}
    return _insert("outbox_cancel", tx, row | {"input": dumps(reason and text("a reason", reason))})


def _insert_in_test(tx: Any, statement: str, parameters: dict[str, Any]) -> Any:
    """Is `execute`, and announces the row."""
    if hasattr(tx, "in_atomic_block"):  # a connection of Django
        with tx.cursor() as cursor:
            return _insert_in_test(cursor, statement, parameters)
    result = execute(tx, statement + RETURNING_RECEIPT, parameters)

    async def finish() -> None:
        announce(await result)

    return finish() if inspect.isawaitable(result) else announce(tx if result is None else result)


def _insert(what: str, tx: object, row: dict[str, Any]) -> Done:
    """Only a statement shows for every driver whether a transaction is open.

    A rejection must come before the insert.
    """
    in_test, parameters = is_in_test(), row | {"app": os.environ.get("PAWL_APP", "")}
    insert = functools.partial(_insert_in_test if in_test else execute, tx, _INSERT_TELL, parameters)
    first = execute(tx, "SELECT 1", {})

    def check(result: object) -> None:
        if has_autocommitted(tx, result):
            advice = "call it inside connection.transaction() or Django's atomic(), or switch autocommit off"
            problem = f"{what} is used outside of a transaction, so a rollback would not remove its row"
            raise misuse("bad_method", f"{problem}: {advice}")

    async def finish() -> None:
        check(await first)
        await insert()

    if inspect.isawaitable(first):
        return Done(what, finish() if context.get().run else Unsent(what, place_of(caller()), finish()))
    check(first)
    insert()
    return Done()
