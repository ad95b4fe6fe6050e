"""Places orders of three actions on the engine of PAWL_ENGINE. The argument is async or plain."""

import asyncio
import sys
from functools import partial

import pawl
from load import STEPS, measure


def echo(text: str, _key: str) -> str:
    return text


async def async_echo(text: str, _key: str) -> str:
    return text


class Plain(pawl.Actor):
    def place(self) -> str:
        receipt = ""
        for step in STEPS:
            receipt += pawl.act(self, step, partial(echo, step))
        return receipt


class Async(pawl.Actor):
    async def place(self) -> str:
        receipt = ""
        for step in STEPS:
            receipt += await pawl.act(self, step, partial(async_echo, step))
        return receipt


async def main(order: type[Plain] | type[Async]) -> None:
    pawl.serve(order)
    await measure(lambda id: order.ref(id).place(), threads=order is Plain, order=True)


asyncio.run(main(Plain if sys.argv[1] == "plain" else Async))
