"""The loop of a worker process of internal/bench/aged, as in internal/bench/internal/worker."""

import asyncio
import json
import random
import sys
from collections.abc import Awaitable, Callable
from time import perf_counter

PAYMENT = "paid"
PATIENCE = 30 * 24 * 3600  # seconds
RECEIPT = f"reservecharge{PAYMENT}ship"

Pay = Callable[[], Awaitable[str]]


async def serve(start: Callable[[str], Awaitable[Pay]]) -> None:
    """Does the tasks of the standard input. `start` starts an order, and returns the function that pays it and gets its result."""

    async def client(clients: int, seconds: float, orders: int, unpaid: bool) -> list[int]:
        took: list[int] = []
        end = perf_counter() + seconds
        while len(took) < max(orders // clients, 1) or perf_counter() < end:
            began = perf_counter()
            pay = await start(f"{random.getrandbits(63):016x}")
            if not unpaid and (receipt := await pay()) != RECEIPT:
                raise ValueError(f"an order has the receipt {receipt!r}")
            took.append(round((perf_counter() - began) * 1e6))
        return took

    while line := await asyncio.to_thread(sys.stdin.readline):
        task = json.loads(line)
        lists = await asyncio.gather(*[client(**task) for _ in range(task["clients"])])
        print(json.dumps([micros for took in lists for micros in took]), flush=True)
