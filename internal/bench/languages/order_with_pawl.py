"""Places orders of three actions, each a workflow, on the engine of PAWL_ENGINE. The argument is async or plain."""

import asyncio
import sys
from functools import partial
from typing import Any

import pawl
from load import STEPS, measure


def echo(text: str, _key: str) -> str:
    return text


async def async_echo(text: str, _key: str) -> str:
    return text


@pawl.workflow
def plain_order() -> str:
    receipt = ""
    for step in STEPS:
        receipt += pawl.act(step, partial(echo, step))
    return receipt


@pawl.workflow
async def async_order() -> str:
    receipt = ""
    for step in STEPS:
        receipt += await pawl.act(step, partial(async_echo, step))
    return receipt


async def main(order: pawl.Workflow[[], Any]) -> None:
    pawl.serve(order)
    await measure(lambda id: order.ref(id)(), threads=order is plain_order, order=True)


asyncio.run(main(plain_order if sys.argv[1] == "plain" else async_order))
