"""A partner on loopback that ignores keys. Its requests take time, and land also after their client has gone."""

import asyncio
import contextlib
import os
import subprocess
import threading
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pawl
from program import Program

LATENCY = 0.2  # seconds
PATIENCE = 120
NO_ANSWER = 0  # in place of a status: the request lands, and its connection ends
QUICK = pawl.backoff(first="1ms", max="1ms")


class Partner(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.statuses: list[int] = []  # of the next requests
        self.arrived: list[str] = []
        self.landed: list[str] = []
        self.open = threading.Event()  # requests wait for it
        self.open.set()
        threading.Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def send(self, what: str, key: str = "") -> str:
        with urllib.request.urlopen(self.url + what, b"") as answer:
            return answer.read().decode()

    async def asend(self, what: str, key: str = "") -> str:
        reader, writer = await asyncio.open_connection("127.0.0.1", self.server_port)
        with contextlib.closing(writer):
            writer.write(f"POST /{what} HTTP/1.0\r\n\r\n".encode())
            return (await reader.read()).decode().rpartition("\n")[2]


class _Handler(BaseHTTPRequestHandler):
    server: Partner

    def do_POST(self) -> None:
        partner, what = self.server, self.path[1:]
        status = partner.statuses.pop(0) if partner.statuses else 200
        partner.arrived.append(what)
        partner.open.wait(PATIENCE)
        if status in (200, NO_ANSWER):
            time.sleep(LATENCY)
            partner.landed.append(what)
        if status != NO_ANSWER:
            with contextlib.suppress(ConnectionError):
                self.send_response(status)
                if status == 429:
                    self.send_header("Retry-After", "1")
                self.end_headers()
                self.wfile.write(b"receipt")

    def log_message(self, *_: object) -> None:
        pass


class WithPartner(Program):
    def setUp(self) -> None:
        super().setUp()
        self.partner = Partner()
        self.addCleanup(self.partner.server_close)
        self.addCleanup(self.partner.shutdown)
        self.addCleanup(self.partner.open.set)

    def begin(self, function: Any, *others: Any) -> pawl.Invocation[Any]:
        """Deploys a workflow, and starts its only run."""
        self.order = self.release("v1", function, *others)
        return pawl.start(self.order.ref("1"))

    def status(self) -> str:
        return self.settled(self.order).status

    def command(self, *words: str) -> str:
        return subprocess.check_output([os.environ["PAWL_BIN"], *words, "--engine", self.data], text=True)
