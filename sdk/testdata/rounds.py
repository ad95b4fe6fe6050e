"""Runs or replays 60 rounds of a workflow, prints their sum, and dies. With `swapped`, two actions change places."""

import asyncio
import os
import sys

import pawl


class Echo(pawl.Actor):
    def say_again(self, n: int) -> int:
        return n


async def same(n: int, key: str) -> int:
    return n


def die(total: int, key: str) -> None:
    print(total, flush=True)
    os._exit(0)


def inputs_of(n: int) -> list[int]:
    return [-n, n] if "swapped" in sys.argv and n == 30 else [n, -n]


@pawl.workflow
async def rounds() -> None:
    total = 0
    for n in range(60):
        results = await asyncio.gather(*(pawl.act_on("same", same, x) for x in inputs_of(n)))
        total += results[0] * inputs_of(n)[0] + await pawl.call(Echo.ref("e").say_again, n)
        await pawl.sleep("nap", 0)
        late, soon = await pawl.timer("late", "1d"), await pawl.timer("soon", 0)
        total += (await pawl.any_of([late, soon])).question is soon
    await pawl.act_on("die", die, total)


@pawl.workflow
def plain_rounds() -> None:
    total = 0
    for n in range(60):
        results = [pawl.act_on("same", lambda x, key: x, x) for x in inputs_of(n)]
        total += results[0] * inputs_of(n)[0] + Echo.ref("e").say_again(n)
        pawl.sleep("nap", 0)
        late, soon = pawl.timer("late", "1d"), pawl.timer("soon", 0)
        total += pawl.any_of([late, soon]).question is soon
    pawl.act_on("die", die, total)


pawl.serve(Echo, rounds, plain_rounds)
pawl.start((plain_rounds if "plain" in sys.argv else rounds).ref("a")).result()
