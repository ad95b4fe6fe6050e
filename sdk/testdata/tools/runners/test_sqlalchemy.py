"""Pawl beside the sessions of SQLAlchemy, on SQLite."""

import re

import pawl
import pytest
from billing import invoice
from sqlalchemy import create_engine, event, select, update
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


def named(caplog: pytest.LogCaptureFixture) -> int:
    return len(re.findall(r"test_sqlalchemy.py:\d+: start .*session.commit.*pawl.outbox", caplog.text))


def test_each_kind_of_uncommitted_write_is_named(session: Session, caplog: pytest.LogCaptureFixture) -> None:
    session.add(row := Row(id=1))
    pawl.start(invoice.ref("added"))
    session.flush()
    pawl.start(invoice.ref("flushed"))
    session.commit()
    row.cents += 1
    pawl.start(invoice.ref("changed"))
    session.rollback()
    session.execute(update(Row).values(cents=2))
    pawl.start(invoice.ref("updated"))
    session.rollback()
    assert (named(caplog), len(invoice.runs())) == (4, 4)


def test_a_start_after_the_commit_is_not(session: Session, caplog: pytest.LogCaptureFixture) -> None:
    event.listen(session, "after_commit", lambda _: pawl.start(invoice.ref("hook")))
    session.add(Row(id=1))
    session.commit()
    pawl.start(invoice.ref(str(session.scalars(select(Row)).one().id)))  # the read has begun a transaction
    assert (caplog.text, len(invoice.runs())) == ("", 2)


async def test_an_async_session_is_seen_too(session: Session, caplog: pytest.LogCaptureFixture) -> None:
    engine = create_async_engine("sqlite+aiosqlite://")
    async with engine.begin() as connection:
        await connection.run_sync(Base.metadata.create_all)
    async with AsyncSession(engine) as own, own.begin():
        await own.execute(update(Row).values(cents=2))
        await pawl.start(invoice.ref("inside"))
    await pawl.start(invoice.ref("after"))
    await engine.dispose()
    assert named(caplog) == 1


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
