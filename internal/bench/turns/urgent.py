"""Imports orders for one tenant, and meanwhile places urgent orders for another tenant. It prints their delays in seconds, as JSON.

The arguments are the size of the import, and the priority of the urgent orders.
"""

import asyncio
import json
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pawl

SENDERS = 32
URGENT_ORDERS = 20

bank = pawl.Limit("bank", at_once=10, share="tenant")


async def charge(cents: int, _key: str) -> int:
    await asyncio.sleep(0.02)
    return cents


@pawl.workflow
async def order(cents: int) -> int:
    return await pawl.act_on("charge", charge, cents, bank)


def send(numbers: Iterator[int]) -> None:
    with pawl.with_label("tenant", "large"):
        for n in numbers:
            pawl.start(order.ref(f"import-{n}"), 1)


async def main(size: int, priority: str) -> None:
    pawl.serve(order)
    numbers = iter(range(size))
    with ThreadPoolExecutor(SENDERS) as threads:
        await asyncio.gather(*(asyncio.wrap_future(threads.submit(send, numbers)) for _ in range(SENDERS)))
    delays = []
    with pawl.with_label("tenant", "small"), pawl.with_label("priority", priority):
        for n in range(URGENT_ORDERS):
            began = time.monotonic()
            await order.ref(f"urgent-{n}")(1)
            delays.append(time.monotonic() - began)
            await asyncio.sleep(size / 40_000)
    print(json.dumps(delays), flush=True)
    await asyncio.to_thread(pawl.close)


asyncio.run(main(int(sys.argv[1]), sys.argv[2]))
