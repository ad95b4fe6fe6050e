"""The programs of test_tools.py: `programs.py NAME` prints the JSON of its result."""

import asyncio
import contextlib
import email.utils
import json
import logging
import os
import queue
import socket
import sys
import threading
import time
import urllib.request
from collections.abc import AsyncIterator, Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pawl
from pawl.testing import explore

PATIENCE = 120  # seconds


def with_fastapi() -> object:
    import fastapi
    import uvicorn

    parsing, answered = threading.Event(), threading.Event()

    def parse(key: str) -> str:
        parsing.set()
        return "parsed" if answered.wait(PATIENCE) else "the server has not answered"

    @pawl.workflow
    async def ingest() -> str:
        return await pawl.act("parse", parse)

    @contextlib.asynccontextmanager
    async def lifespan(_: object) -> AsyncIterator[None]:
        pawl.serve(ingest)
        await pawl.start(ingest.ref("doc-17"))
        yield

    async def health() -> str:
        return "ok"

    app, listener = fastapi.FastAPI(lifespan=lifespan), socket.create_server(("127.0.0.1", 0))
    app.get("/")(health)
    threading.Thread(target=uvicorn.Server(uvicorn.Config(app)).run, args=[[listener]], daemon=True).start()
    parsing.wait(PATIENCE)
    with urllib.request.urlopen(f"http://127.0.0.1:{listener.getsockname()[1]}") as response:
        during = json.load(response)
    answered.set()
    return {"during": during, "result": pawl.attach(ingest.ref("doc-17")).result()}


def with_sessionmaker() -> object:
    import sqlalchemy
    from sqlalchemy.orm import Session, sessionmaker

    engine = sqlalchemy.create_engine("postgresql+psycopg:" + os.environ["DATABASE_URL"].partition(":")[2])
    db = pawl.Database(sessionmaker(engine))

    def run(statement: str) -> int:
        with engine.begin() as connection:
            return connection.exec_driver_sql(statement).rowcount

    def insert(session: Session, title: str) -> None:
        session.execute(sqlalchemy.text("INSERT INTO chunks VALUES (:title)"), {"title": title})

    @pawl.workflow
    async def remove() -> None:
        await db.revert("remove", lambda session, _: session.execute(sqlalchemy.text("DELETE FROM chunks")))

    @pawl.workflow
    async def ingest() -> None:
        await db.transact_on("store", insert, "title", pawl.undo(remove.ref("doc-17")))
        raise pawl.Failure(await pawl.act("count", lambda key: asyncio.to_thread(run, "SELECT FROM chunks")))

    run("CREATE TABLE IF NOT EXISTS chunks (title text)")
    pawl.serve(ingest, remove)
    try:
        return pawl.start(ingest.ref("doc-17")).result()
    except pawl.Failure as e:
        ingest.wait_undos("doc-17")
        return {"before": int(str(e)), "after_undo": run("SELECT FROM chunks")}


def with_outbox() -> object:
    import psycopg

    @pawl.workflow
    def ingest() -> None: ...

    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
        with connection.transaction():
            pawl.outbox(connection, ingest.ref("inside"))
        refused = True
        with contextlib.suppress(pawl.PawlError):
            pawl.outbox(connection, ingest.ref("outside"))
            refused = False
        return {"refused": refused, "rows": connection.execute("SELECT FROM pawl_outbox").rowcount}


def with_interrupted() -> object:
    ends = queue.SimpleQueue[str]()

    def copy(key: str) -> None:
        print("copying")
        try:
            for chunk in range(PATIENCE * 100):
                time.sleep(0.01)
                pawl.save_progress(chunk)
        except asyncio.CancelledError:
            ends.put("the save has raised")
            raise
        ends.put("all chunks have run")

    @pawl.workflow
    async def ingest() -> None:
        await pawl.act("copy", copy)

    async def main() -> None:
        pawl.serve(ingest)
        await (await pawl.start(ingest.ref("doc-17"))).aresult()

    with contextlib.suppress(KeyboardInterrupt):
        asyncio.run(main())
    pawl.close(within="1ms")
    return ends.get()


def with_sentry() -> object:
    import sentry_sdk
    from sentry_sdk.envelope import Envelope
    from sentry_sdk.integrations.logging import LoggingIntegration

    events = queue.SimpleQueue[Any]()

    class Transport(sentry_sdk.Transport):
        def capture_envelope(self, envelope: Envelope) -> None:
            if event := envelope.get_event():
                events.put(event)

    def parse(document: dict[str, str], key: str) -> str:
        return document["title"]

    @pawl.workflow
    def ingest() -> str:
        return pawl.act_on("parse", parse, dict[str, str](), pawl.backoff(attempts=3, first="1ms"))

    def summary(event: Any) -> dict[str, Any]:
        frames = event["exception"]["values"][-1]["stacktrace"]["frames"] if "exception" in event else [{}]
        line = frames[-1].get("context_line", "").strip()
        return {"line": line, "message": event["logentry"]["formatted"], "pawl": event["extra"]["pawl"]}

    sentry_sdk.init(
        transport=Transport(),
        integrations=[LoggingIntegration(event_level=logging.ERROR)],
        auto_enabling_integrations=False,
    )
    pawl.serve(ingest)
    pawl.start(ingest.ref("doc-17"))
    return [summary(events.get(timeout=PATIENCE)) for _ in range(2)]


def with_logging() -> object:
    lines, errors = queue.SimpleQueue[str](), [ConnectionResetError()]

    class Handler(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            lines.put(f"{record.levelname} {record.getMessage()}")

    def fetch(key: str) -> None:
        if errors:
            raise errors.pop()

    def release(step: str) -> Any:
        @pawl.workflow
        def ingest() -> None:
            pawl.act(step, fetch)
            pawl.receive("go", bool)

        pawl.close()
        pawl.serve(ingest)
        return ingest

    logging.getLogger().addHandler(Handler())
    pawl.start((ingest := release("fetch")).ref("doc-17"))
    while not ingest.runs(at="go"):
        time.sleep(0.01)
    pawl.offer(release("download").ref("doc-17"), "go", True)
    return [lines.get(timeout=PATIENCE) for _ in range(2)]


class Busy(BaseHTTPRequestHandler):
    """The path is the status, and the query the form of a Retry-After of two hours."""

    def do_GET(self) -> None:
        status, _, form = self.path[1:].partition("?")
        self.send_response(int(status))
        if form:
            date = email.utils.formatdate(time.time() + 7200, usegmt=True)
            self.send_header("Retry-After", date if form == "date" else "7200")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, format: str, *args: Any) -> None:
        """Logs nothing."""


def with_busy() -> object:
    import aiohttp
    import httpx2
    import openai
    import requests

    server = ThreadingHTTPServer(("127.0.0.1", 0), Busy)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    base, hours, tried = f"http://127.0.0.1:{server.server_port}", dict[str, int](), set[str]()

    async def with_aiohttp(path: str) -> None:
        async with aiohttp.request("GET", base + path) as response:
            response.raise_for_status()

    clients: dict[str, Callable[[str], object]] = {
        "urllib": lambda path: urllib.request.urlopen(base + path),
        "httpx": lambda path: httpx2.get(base + path).raise_for_status(),
        "requests": lambda path: requests.get(base + path).raise_for_status(),
        "aiohttp": lambda path: asyncio.run(with_aiohttp(path)),
        "openai": lambda path: openai.OpenAI(base_url=base, api_key="none", max_retries=0).get(path, cast_to=str),
    }

    @pawl.workflow
    def fetch(case: tuple[str, str]) -> int:
        began = pawl.now()

        def get(key: str) -> None:
            if key not in tried:
                tried.add(key)
                clients[case[0]](case[1])

        pawl.act("get", get)
        return round((pawl.now() - began).total_seconds() / 3600)

    def scenario() -> None:
        cases = {name + path: (name, path) for name in clients for path in ("/429?seconds", "/503?date")}
        for name, case in (cases | {"without the header": ("httpx", "/503")}).items():
            hours[name] = pawl.start(fetch.ref(name), case).result()

    explore([fetch], scenario, failures=0)  # on virtual time
    return hours


print(json.dumps(globals()[f"with_{sys.argv[1]}"]()))
