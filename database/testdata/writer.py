"""The actor Writer, as writer_test.go describes it. The arguments choose the library, and plain or async."""

import asyncio
import os
import sys
import uuid
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from zoneinfo import ZoneInfo

import pawl

LIBRARY, STYLE = sys.argv[1:]
URL = os.environ["DATABASE"]
NOTE = "INSERT INTO entries (name) VALUES ('noted')"
COMMIT = "COMMIT; BEGIN; SAVEPOINT sa_savepoint_1"

if LIBRARY == "psycopg":
    from psycopg.rows import namedtuple_row
    from psycopg_pool import AsyncConnectionPool, ConnectionPool

    text = str
    kind = ConnectionPool if STYLE == "plain" else AsyncConnectionPool
    source = kind(URL, min_size=1, max_size=8, open=STYLE == "plain", kwargs={"row_factory": namedtuple_row})
    borrow = source.connection
elif LIBRARY == "django":
    import django
    from django.conf import settings
    from django.db import connection as source
    from psycopg.conninfo import conninfo_to_dict

    options = conninfo_to_dict(URL)
    default = {"ENGINE": "django.db.backends.postgresql", "NAME": options["dbname"], "OPTIONS": options}
    settings.configure(INSTALLED_APPS=["pawl.django"], DATABASES={"default": default})
    django.setup()
    text, borrow = str, lambda: source.cursor()
else:
    from sqlalchemy import create_engine, orm, text
    from sqlalchemy.ext.asyncio import async_sessionmaker, create_async_engine

    create, maker = (create_engine, orm.sessionmaker) if STYLE == "plain" else (create_async_engine, async_sessionmaker)
    source = maker(create(URL.replace("postgres:", "postgresql+psycopg:", 1), pool_size=8, max_overflow=0))
    borrow = source.begin

db, serializable = pawl.Database(source), pawl.Database(source, isolation="serializable")


class Refused(pawl.Failure):
    pass


@dataclass
class Job:
    sql: str
    ending: str = ""
    attempts: int = 0
    timeout: float = 0
    strict: bool = False
    unheeded: str = ""
    late: str = ""


@dataclass
class Stamp:
    at: datetime
    text: str


STAMP = Stamp(datetime(2026, 1, 2, tzinfo=ZoneInfo("Europe/Berlin")), "ü\0'")


@dataclass
class Written:
    n: int
    stamp: Stamp


def write(actor, job, code):
    policy = pawl.backoff(attempts=job.attempts or None, timeout=job.timeout or None, first=0.01)
    return (serializable if job.strict else db).transact(actor, "write", code, pawl.undo(actor.take_back), policy)


def result(job, n):
    if "refuse" in job.ending:
        raise Refused("refused")
    return Written(n, STAMP)


def outcome(job, written):
    assert repr(written.stamp) == repr(STAMP)
    if job.ending == "fail":
        raise Refused("failed")
    return written.n


def executor(tx):
    """A connection of Django belongs to its thread, and runs SQL through cursors."""
    return tx.cursor() if LIBRARY == "django" else tx


def unheeded(tx, sql):
    with suppress(Exception):
        tx.execute(text(sql))


async def unheeded_async(tx, sql):
    with suppress(Exception):
        await tx.execute(text(sql))


class Plain(pawl.Actor, type="Writer"):
    def write(self, job: Job) -> int:
        kept = []

        def code(tx) -> Written:
            tx = executor(tx)
            n = tx.execute(text(job.sql)).fetchone()[0]
            if LIBRARY == "sqlalchemy" and job.ending == "":
                tx.commit()  # a habit, which must do no harm
            kept.append(tx)
            if job.unheeded:
                unheeded(tx, job.unheeded)
            if "tell" in job.ending:
                with pawl.with_label("tenant", "a"):
                    pawl.outbox(tx, self.note, STAMP)
                pawl.outbox_offer(tx, self, "stamp", STAMP, key=str(uuid.uuid4()))
            if "commit" in job.ending:
                tx.execute(text(COMMIT))
            return result(job, n)

        try:
            return outcome(job, write(self, job, code))
        finally:
            if job.late:
                unheeded(kept[0], job.late)

    def plain(self, job: Job) -> int:
        def code(_: str) -> int:
            with borrow() as connection:
                connection.execute(text(job.sql))
            return 0

        return pawl.act(self, "plain", code, pawl.backoff(attempts=job.attempts))

    def take_back(self) -> None:
        def code(tx, written: Written):
            tx = executor(tx)
            tx.execute(text(f"SELECT take_back({written.n})"))
            if self.id == "commits":
                tx.execute(text(COMMIT))

        def lazy(tx, written: Written):
            yield code(tx, written)

        db.revert(self, "take back", lazy if self.id == "lazy" else code)
        if self.id == "twice":
            db.revert(self, "again", code)

    def forward(self, job: Job) -> int:
        return pawl.once("write", Plain.ref("callee").write, job)

    def note(self, told: Stamp) -> None:
        assert (repr(told), pawl.label("tenant")) == (repr(STAMP), "a")
        assert pawl.ask("stamp", Stamp).wait() == STAMP
        db.transact(self, "note", lambda tx: executor(tx).execute(text(NOTE)).rowcount)


class Async(pawl.Actor, type="Writer"):
    async def write(self, job: Job) -> int:
        kept = []

        async def code(tx) -> Written:
            row = (await tx.execute(text(job.sql))).fetchone()
            n = (await row if LIBRARY == "psycopg" else row).n
            kept.append(tx)
            if job.unheeded and LIBRARY == "psycopg":
                kept.append(asyncio.create_task(unheeded_async(tx, job.unheeded)))
            elif job.unheeded:  # a session refuses concurrent use
                await unheeded_async(tx, job.unheeded)
            if "tell" in job.ending:
                with pawl.with_label("tenant", "a"):
                    await pawl.outbox(tx, self.note, STAMP)
                await pawl.outbox_offer(tx, self, "stamp", STAMP)
            if "commit" in job.ending:
                await tx.execute(text(COMMIT))
            return result(job, n)

        try:
            return outcome(job, await write(self, job, code))
        finally:
            if job.late:
                await unheeded_async(kept[0], job.late)

    async def plain(self, job: Job) -> int:
        async def code(_: str) -> int:
            async with borrow() as connection:
                await connection.execute(text(job.sql))
            return 0

        return await pawl.act(self, "plain", code, pawl.backoff(attempts=job.attempts))

    async def take_back(self) -> None:
        async def code(tx, written: Written):
            await tx.execute(text(f"SELECT take_back({written.n})"))
            if self.id == "commits":
                await tx.execute(text(COMMIT))

        async def lazy(tx, written: Written):
            return code(tx, written)

        await db.revert(self, "take back", lazy if self.id == "lazy" else code)
        if self.id == "twice":
            await db.revert(self, "again", code)

    async def forward(self, job: Job) -> int:
        return await pawl.once("write", Async.ref("callee").write, job)

    async def note(self, told: Stamp) -> None:
        async def code(tx) -> None:
            await tx.execute(text(NOTE))

        assert await pawl.receive("stamp", Stamp) == STAMP
        assert (repr(told), pawl.label("tenant")) == (repr(STAMP), "a")
        await db.transact(self, "note", code)


@pawl.workflow
def statuses() -> bool:
    def insert(tx, table: str, status: str) -> None:
        executor(tx).execute(text(f"INSERT INTO {table} (name) VALUES ('{status}')"))

    for status in os.environ["STATUSES"].split():
        db.transact_on("status", insert, "entries", status)
    return pawl.receive("go", bool)


async def main():
    if (LIBRARY, STYLE) == ("psycopg", "async"):
        await source.open()
    pawl.connect(os.environ["ENGINE"], outbox=os.environ.get("OUTBOX"))
    pawl.serve(Plain if STYLE == "plain" else Async, statuses)
    print("ready", flush=True)
    await pawl.wait()


asyncio.run(main())
