"""Transactions of psycopg, SQLAlchemy and Django behind one interface. A library is imported only when it is used.

Each function is a coroutine for plain and async drivers alike. With a plain driver it never suspends.
"""

import importlib
import inspect
import logging
import re
from contextlib import AsyncExitStack
from typing import Any, Protocol

from .._values.sqlstate import causes, state_of
from .binds import main_engine, route_to_transaction
from .django import outermost_atomic
from .misuse import log_once, misuse

Parameters = dict[str, str | None]

_IDLE = 0  # the status that libpq gives to a connection without a transaction


async def settled(value: Any) -> Any:
    """Returns the result of a call of a plain or an async driver."""
    return await value if inspect.isawaitable(value) else value


async def _enter(stack: AsyncExitStack, manager: Any) -> Any:
    if hasattr(manager, "__aenter__"):
        return await stack.enter_async_context(manager)
    return stack.enter_context(manager)


def _is_of(value: object, package: str) -> bool:
    return any(c.__module__.partition(".")[0] == package for c in type(value).__mro__)


def _is_django_connection(value: object) -> bool:
    return _is_of(value, "django") and hasattr(value, "in_atomic_block")


def execute(handle: Any, statement: str, parameters: Parameters) -> Any:
    """Runs a statement with parameters such as :key on an object of SQLAlchemy, or on a connection or cursor."""
    if _is_of(handle, "sqlalchemy"):
        return handle.execute(importlib.import_module("sqlalchemy").text(statement), parameters)
    if _is_django_connection(handle):
        with handle.cursor() as cursor:
            return execute(cursor, statement, parameters)
    return handle.execute(re.sub(r":(\w+)", r"%(\1)s", statement), parameters)


def has_autocommitted(handle: Any, result: Any) -> bool:
    """Reports whether the statement that `execute` has just run on a handle was outside of a transaction."""
    connection = getattr(handle, "connection", handle)
    if _is_of(handle, "sqlalchemy"):
        connection = result.connection.connection.driver_connection
    return getattr(getattr(connection, "info", None), "transaction_status", None) == _IDLE


def native_connection(connection: Any) -> Any:
    """Returns the driver's own object for a result of `Driver.begin`."""
    if _is_of(connection, "sqlalchemy"):
        return getattr(connection, "sync_connection", connection).connection.driver_connection
    return connection.connection if _is_django_connection(connection) else connection


class Driver(Protocol):
    is_async: bool

    async def begin(self, stack: AsyncExitStack) -> Any:
        """Returns a connection in a transaction, which ends with the stack."""

    async def first_row(self, connection: Any, statement: str, parameters: Parameters) -> Any:
        """Returns a sequence, or None."""

    async def lend(self, stack: AsyncExitStack, connection: Any) -> Any:
        """Returns the object for the application's code. When the stack ends, the code's statements have been sent."""


class Psycopg:
    def __init__(self, pool: Any) -> None:
        self._pool = pool
        self.is_async = inspect.iscoroutinefunction(pool.getconn)

    async def begin(self, stack: AsyncExitStack) -> Any:
        connection = await _enter(stack, self._pool.connection())
        await _enter(stack, connection.transaction())
        return connection

    async def first_row(self, connection: Any, statement: str, parameters: Parameters) -> Any:
        psycopg = importlib.import_module("psycopg")
        kind = psycopg.AsyncCursor if self.is_async else psycopg.Cursor  # the connection may have other factories
        cursor = await settled(execute(kind(connection, row_factory=psycopg.rows.tuple_row), statement, parameters))
        return await settled(cursor.fetchone())

    async def lend(self, stack: AsyncExitStack, connection: Any) -> Any:
        return connection


class SQLAlchemy:
    def __init__(self, sessions: Any) -> None:
        self._sessions = sessions
        self.is_async = inspect.iscoroutinefunction(sessions.class_.commit)
        # The sessionmaker may get its engine later.
        if main_engine(sessions) is not None and (problem := self.wrong_engine()):
            log_once(logging.ERROR, problem)  # a program that runs no transaction works all the same

    def wrong_engine(self) -> str:
        if (engine := main_engine(self._sessions)) is None:
            return "the sessionmaker has no engine for the table pawl_transactions: write sessionmaker(engine)"
        dialect = engine.dialect
        if any(base.__name__ == "PGDialect" for base in type(dialect).__mro__):  # a derived dialect has another name
            return ""
        advice = "use PostgreSQL, also in tests, or write with a plain action that is idempotent"
        return f"Database needs PostgreSQL, and its sessionmaker is for {dialect.name}: {advice}"

    async def begin(self, stack: AsyncExitStack) -> Any:
        if problem := self.wrong_engine():
            raise misuse("bad_method", problem)
        connection = await _enter(stack, main_engine(self._sessions).begin())
        if getattr(getattr(connection, "sync_connection", connection).connection, "autocommit", False) is True:
            problem = "the engine has the isolation level AUTOCOMMIT: give Database an engine with transactions"
            raise misuse("bad_method", problem)
        return connection

    async def first_row(self, connection: Any, statement: str, parameters: Parameters) -> Any:
        return (await settled(execute(connection, statement, parameters))).first()

    async def lend(self, stack: AsyncExitStack, connection: Any) -> Any:
        """The session works in a savepoint, so its commit and rollback cannot part the statements from the key."""
        session = await _enter(stack, self._sessions(bind=connection, join_transaction_mode="create_savepoint"))
        route_to_transaction(getattr(session, "sync_session", session))

        async def flush(failure: type[BaseException] | None, *_: object) -> None:
            if failure is None:
                await settled(session.commit())

        stack.push_async_exit(flush)
        return session


class Django:
    is_async = False

    def __init__(self, connection: Any) -> None:
        if connection.vendor != "postgresql":
            raise TypeError(f"Database needs PostgreSQL, and the database {connection.alias!r} is {connection.vendor}")
        self._alias: str = connection.alias  # each thread has its own connection

    async def begin(self, stack: AsyncExitStack) -> Any:
        return stack.enter_context(outermost_atomic(self._alias))

    async def first_row(self, connection: Any, statement: str, parameters: Parameters) -> Any:
        with connection.cursor() as cursor:
            execute(cursor, statement, parameters)
            return cursor.fetchone()

    async def lend(self, stack: AsyncExitStack, connection: Any) -> Any:
        return connection


def driver_of(source: object) -> Driver:
    if _is_django_connection(source):
        return Django(source)
    if hasattr(source, "getconn") and hasattr(source, "connection"):
        return Psycopg(source)
    if hasattr(source, "kw") and hasattr(source, "class_"):
        return SQLAlchemy(source)
    sources = "a pool of psycopg_pool, a sessionmaker of SQLAlchemy, or a connection of Django"
    raise TypeError(f"Database needs {sources}; it has {type(source)}")


def is_disconnect(e: BaseException) -> bool:
    """Reports whether a driver has lost its connection, or could not open one."""
    for cause in causes(e):
        of_driver = any(_is_of(cause, package) for package in ("psycopg", "psycopg2", "sqlalchemy"))
        named = any(c.__name__ in ("OperationalError", "TimeoutError") for c in type(cause).__mro__)
        if getattr(cause, "connection_invalidated", False) or (of_driver and named and not state_of(e)):
            return True
    return False
