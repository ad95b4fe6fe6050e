"""Pawl's worker of internal/bench/aged. The argument is the URL of the engine."""

import asyncio
import sys

import pawl
from worker import PATIENCE, PAYMENT, Pay, serve


async def echo(text: str, _key: str) -> str:
    return text


@pawl.workflow
async def python_order() -> str:
    receipt: str = await pawl.act_on("reserve", echo, "reserve")
    receipt += await pawl.act_on("charge", echo, "charge")
    receipt += await pawl.receive("payment", str, within=PATIENCE)
    receipt += await pawl.act_on("ship", echo, "ship")
    return receipt


async def start(id: str) -> Pay:
    run = await pawl.start(python_order.ref(id))

    async def pay() -> str:
        await pawl.offer(python_order.ref(id), "payment", PAYMENT)
        return await run.aresult()

    return pay


async def main() -> None:
    pawl.connect(sys.argv[1])
    pawl.serve(python_order)
    await serve(start)


asyncio.run(main())
