"""Places orders of three actions on the engine of PAWL_ENGINE. The argument is async or plain."""

import asyncio
import sys

import pawl
from load import STEPS, measure


class Plain(pawl.Actor):
    def place(self) -> str:
        receipt = ""
        for step in STEPS:
            receipt += pawl.act(self, step, lambda _key, step=step: step)
        return receipt


class Async(pawl.Actor):
    async def place(self) -> str:
        receipt = ""
        for step in STEPS:
            receipt += await pawl.act(self, step, lambda _key, step=step: step)
        return receipt


async def main(order: type[Plain] | type[Async]) -> None:
    pawl.serve(order)
    await measure(place=lambda id: order.ref(id).place(), threads=order is Plain)


asyncio.run(main(Plain if sys.argv[1] == "plain" else Async))
