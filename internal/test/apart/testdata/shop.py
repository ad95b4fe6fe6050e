"""The shop in Python. See ../doc.go."""

import dataclasses
import functools
import os
import pathlib
import signal
import socketserver
import threading
import time

import pawl

pawl.default_policy(pawl.backoff(timeout="5m"))

DIR, NAME = pathlib.Path(os.environ["SHOP_DIR"]), os.environ["SHOP_NAME"]


@dataclasses.dataclass
class Purchase:
    id: str
    size: int
    gate: str


def perform(step: str, purchase: Purchase, _key: str) -> str:
    with (DIR / "ledger").open("a") as ledger:
        ledger.write(f"{purchase.id} {step} {NAME}\n")
    while step == "charge" and purchase.gate != "-" and not (DIR / purchase.gate).exists():
        time.sleep(0.05)
    return "x" * purchase.size


@pawl.workflow
async def order(purchase: Purchase) -> int:
    total = 0
    for step in ("reserve", "charge", "pack", "ship", "mail"):
        total += len(await pawl.act_on(step, functools.partial(perform, step), purchase))
    return total


class Counter(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        if not (line := self.rfile.readline().decode()):
            return  # the platform's probe sends nothing
        id, size, gate = line.split()
        try:
            answer = str(pawl.start(order.ref(id), Purchase(id, int(size), gate)).result())
        except pawl.PawlError as e:
            answer = repr(e)
        self.wfile.write(f"{answer}\n".encode())


class Server(socketserver.ThreadingUnixStreamServer):
    request_queue_size = 128


pawl.serve(order)
with Server(str(DIR / f"{NAME}.sock"), Counter) as server:  # its end waits for the open orders
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever(0.05)
pawl.close()
