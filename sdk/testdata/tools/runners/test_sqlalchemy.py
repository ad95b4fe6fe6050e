"""Pawl beside the sessions of SQLAlchemy, on SQLite."""

import subprocess
import sys
from collections.abc import Iterator

import pawl
import pytest
from billing import invoice
from sqlalchemy import Connection, create_engine, event, insert, select, text, update
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, sessionmaker


class Base(DeclarativeBase):
    pass


class Row(Base):
    __tablename__ = "rows"
    id: Mapped[int] = mapped_column(primary_key=True)
    cents: Mapped[int] = mapped_column(default=0)


@pytest.fixture
def session() -> Session:
    pawl.serve(invoice)
    Base.metadata.create_all(engine := create_engine("sqlite://"))
    return Session(engine)


REFUSAL = r"start .*after the commit.*pawl.outbox"


def assert_refused() -> None:
    with pytest.raises(pawl.PawlError, match=REFUSAL):
        pawl.start(invoice.ref("inside"))


def test_a_start_fails_after_each_kind_of_write(session: Session) -> None:
    session.add(row := Row(id=1))
    assert_refused()
    session.flush()
    assert_refused()
    session.commit()
    row.cents += 1
    assert_refused()
    for statement in update(Row).values(cents=2), text("DELETE FROM rows"):
        session.rollback()
        session.execute(statement)
        assert_refused()
    session.rollback()
    assert invoice.runs() == []


def test_an_attribute_that_keeps_its_value_is_no_write(session: Session) -> None:
    session.add(row := Row(id=1))
    session.commit()
    row.cents += 0
    pawl.start(invoice.ref("unchanged"))
    assert len(invoice.runs()) == 1


def test_a_connection_without_a_session_is_seen(session: Session) -> None:
    with session.get_bind().connect() as connection:
        connection.execute(select(Row))
        pawl.start(invoice.ref("after a read"))
        connection.execute(insert(Row).values(id=1))
        assert_refused()
        connection.commit()
        pawl.start(invoice.ref("after the commit"))
        connection.execution_options(isolation_level="AUTOCOMMIT").execute(insert(Row).values(id=2))
        pawl.start(invoice.ref("without a transaction"))
    assert len(invoice.runs()) == 3


@pytest.fixture
def wrapped(session: Session) -> Iterator[Connection]:
    """The transaction in which the manual of SQLAlchemy wraps a test."""
    with session.get_bind().connect() as connection:
        connection.execute(insert(Row).values(id=1))
        yield connection


def test_the_transaction_of_a_test_is_exempt(wrapped: Connection) -> None:
    wrapped.execute(insert(Row).values(id=2))
    pawl.start(invoice.ref("seeded"))
    with Session(wrapped, join_transaction_mode="create_savepoint") as own:
        own.execute(insert(Row).values(id=3))
        assert_refused()
        own.commit()
        pawl.start(invoice.ref("committed"))


def test_the_first_request_of_a_client_is_checked() -> None:
    program = """
import billing, pawl
import sqlalchemy
with sqlalchemy.create_engine("sqlite://").begin() as connection:
    connection.exec_driver_sql("CREATE TABLE notes (text TEXT)")
    pawl.start(billing.invoice.ref("inside"))
"""
    assert (
        "after the commit"
        in subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False).stderr
    )


def test_a_start_after_the_commit_is_sent(session: Session, caplog: pytest.LogCaptureFixture) -> None:
    event.listen(session, "after_commit", lambda _: pawl.start(invoice.ref("hook")))
    session.add(Row(id=1))
    session.commit()
    pawl.start(invoice.ref(str(session.scalars(select(Row)).one().id)))  # the read has begun a transaction
    assert (caplog.text, len(invoice.runs())) == ("", 2)


async def test_an_async_session_is_seen_too(session: Session) -> None:
    engine = create_async_engine("sqlite+aiosqlite://")
    async with engine.begin() as connection:
        await connection.run_sync(Base.metadata.create_all)
    async with AsyncSession(engine) as own, own.begin():
        await own.execute(update(Row).values(cents=2))
        with pytest.raises(pawl.PawlError, match=REFUSAL):
            await pawl.start(invoice.ref("inside"))
        after = pawl.start(invoice.ref("after"))
    await after
    await engine.dispose()


def test_a_dialect_that_derives_from_that_of_postgresql_is_accepted(caplog: pytest.LogCaptureFixture) -> None:
    engine = create_engine("postgresql+psycopg://")
    engine.dialect.name = "derived"
    pawl.Database(sessionmaker(engine))
    assert caplog.text == ""


def test_a_database_on_sqlite_is_named_before_any_run(caplog: pytest.LogCaptureFixture) -> None:
    db = pawl.Database(sessionmaker(create_engine("sqlite://")))
    assert "Database needs PostgreSQL" in caplog.text

    @pawl.workflow
    def store() -> None:
        db.transact("store", lambda _: None)

    pawl.serve(store)
    with pytest.raises(pawl.PawlError, match="Database needs PostgreSQL"):
        store.ref("1")()
