"""Sessions with binds, and handles outside of a transaction."""

import asyncio

import pawl
import psycopg
from jobs import URL, Case, Job, job, names, observer, owner, told
from pawl.testing import explore
from sqlalchemy import create_engine, orm, select, text
from sqlalchemy.ext.asyncio import async_sessionmaker, create_async_engine

ADDRESS = URL.replace("postgres:", "postgresql+psycopg:", 1)
engine = create_engine(ADDRESS)
autocommit = create_engine(ADDRESS, isolation_level="AUTOCOMMIT")


class Base(orm.DeclarativeBase):
    pass


class Entry(Base):
    __tablename__ = "entries"
    n: orm.Mapped[int] = orm.mapped_column(primary_key=True)
    name: orm.Mapped[str]


class Routing(orm.Session):
    def get_bind(self, mapper=None, clause=None, **_):
        return engine


def insert_and_lose_connection_once():
    runs = []

    def code(session):
        runs.append(session)
        session.add(Entry(name=f"run {len(runs)}"))
        session.commit()
        if len(runs) == 1:
            session.execute(text("SELECT pg_terminate_backend(pg_backend_pid())"))

    return code


def transact(sessions, code):
    return job(lambda: pawl.Database(sessions).transact(*owner(), "write", code)).plain()


class Binds(Case):
    def test_a_lost_connection_leaves_one_row(self):
        for options in (
            {"bind": engine, "binds": {Entry: engine}},
            {"binds": {Base: engine}},
            {"bind": engine, "class_": Routing},
        ):
            with self.subTest(options):
                self.setUp()
                transact(orm.sessionmaker(**options), insert_and_lose_connection_once())
                self.assertEqual(names(), ["run 2"])

    def test_an_async_session_leaves_one_row(self):
        own, code = create_async_engine(ADDRESS), insert_and_lose_connection_once()
        db = pawl.Database(async_sessionmaker(own, binds={Entry: own}))
        asyncio.run(job(lambda: db.transact(*owner(), "write", lambda session: session.run_sync(code))).awaited())
        self.assertEqual(names(), ["run 2"])

    def test_a_sessionmaker_without_an_engine_is_refused(self):
        with self.assertRaisesRegex(pawl.PawlError, "has no engine"):
            transact(orm.sessionmaker(), lambda session: session.add(Entry(name="x")))

    def test_a_write_through_a_second_engine_is_reported(self):
        sessions = orm.sessionmaker(engine, binds={Entry: create_engine(ADDRESS)})
        with self.assertNoLogs("pawl"):
            transact(sessions, lambda session: session.scalar(select(Entry.n)))
        with self.assertRaisesRegex(pawl.PawlError, "second engine"):
            transact(sessions, lambda session: session.add(Entry(name="refused")))
        self.assertEqual(names(), [])


class Autocommit(Case):
    def test_transact_refuses_the_engine(self):
        with self.assertRaisesRegex(pawl.PawlError, "AUTOCOMMIT"):
            transact(orm.sessionmaker(autocommit), lambda session: session.add(Entry(name="x")))

    def test_the_outbox_refuses_the_connection(self):
        with self.assertRaisesRegex(pawl.PawlError, "outside of a transaction"):
            pawl.outbox_offer(observer, Job.ref("a"), "paid", 1)
        self.assertEqual(told(), [])

    def test_the_outbox_fails_an_exploration(self):
        async def awaited():
            async with await psycopg.AsyncConnection.connect(URL, autocommit=True) as connection:
                await pawl.outbox(connection, Job.ref("a").plain)

        with orm.Session(autocommit) as session, autocommit.connect() as connection:
            handles = observer, observer.cursor(), session, connection
            for scenario in awaited, *(lambda tx=tx: pawl.outbox(tx, Job.ref("a").plain) for tx in handles):
                with self.assertRaisesRegex(AssertionError, "outside of a transaction"):
                    explore([Job], scenario)

    def test_the_outbox_accepts_explicit_and_implicit_transactions(self):
        with observer.transaction(), psycopg.connect(URL) as implicit, orm.Session(engine) as session:
            explore([Job], lambda: [pawl.outbox(tx, Job.ref("a").plain) for tx in (observer, implicit, session)])
