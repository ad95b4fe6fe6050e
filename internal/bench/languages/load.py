"""Makes calls for internal/bench/jobs languages, as load.mjs does."""

import asyncio
import collections
import contextlib
import itertools
import json
import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from time import perf_counter
from typing import Any

STEPS = ("reserve", "charge", "ship")  # the actions of an order

counts = collections.Counter[str]()
orders = itertools.count()


async def measure(job: Callable[[str], Any], threads: bool = False, order: bool = False) -> None:
    """The job adds to the counter with an id, or places the order with an id. With threads it blocks, and each client is a thread."""

    def call(client: str) -> Any:
        return job(str(next(orders)) if order else client)

    async def one_round(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        clients, seconds = map(json.loads, (await reader.readline()).split()[:2])
        took, began = list[float](), perf_counter()

        def goes_on(client: str, before: float, result: object) -> bool:
            took.append((now := perf_counter()) - before)
            counts[client] += 1
            assert result == ("".join(STEPS) if order else counts[client]), f"the result of client {client} is wrong"
            return now - began < float(seconds)

        def thread(client: str) -> None:
            while goes_on(client, perf_counter(), call(client)):
                pass

        async def task(client: str) -> None:
            while goes_on(client, perf_counter(), await call(client)):
                pass

        with contextlib.closing(writer), ThreadPoolExecutor(clients) as pool:
            await asyncio.gather(*[asyncio.wrap_future(pool.submit(thread, str(c))) if threads else task(str(c)) for c in range(clients)])
            ops, rate = len(took), len(took) / (perf_counter() - began)
            took.sort()
            writer.write(json.dumps({"ops": ops, "ops_per_s": rate, "p50_us": took[ops // 2] * 1e6, "p99_us": took[ops * 99 // 100] * 1e6}).encode())

    server = await asyncio.start_server(one_round, "127.0.0.1", 0)
    print("ready", json.dumps({"pid": os.getpid(), "app": server.sockets[0].getsockname()[1]}), flush=True)
    await server.serve_forever()
