"""The loop of a worker process of internal/bench/shapes, as in internal/bench/internal/shape."""

import asyncio
import json
import random
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path
from time import perf_counter

_setup = json.loads(sys.argv[1])
URL: str = _setup["url"]
KEEP: float = _setup["keep"]  # seconds
_TEXT = Path(_setup["text_file"]).read_text()


def page(size: int) -> dict[str, str]:
    """Returns the result of an action."""
    at = random.randrange(len(_TEXT) - size)
    return {"text": _TEXT[at : at + size]}


async def serve(run: Callable[[str, int, int], Awaitable[int]]) -> None:
    """Does the tasks of the standard input. `run` takes an id, the steps and their size, and returns a run's result."""

    async def client(first: int, seconds: float, shape: dict[str, int], clients: int, per_s: float) -> list[int]:
        took: list[int] = []
        begun = perf_counter()
        while True:
            due = begun + (first + len(took) * clients) / per_s if per_s else perf_counter()
            if due - begun >= seconds and took:
                return took
            await asyncio.sleep(due - perf_counter())
            got = await run(f"{random.getrandbits(63):016x}", shape["steps"], shape["bytes"])
            if got != shape["steps"] * shape["bytes"]:
                raise ValueError(f"a run of {shape} has got {got} bytes")
            took.append(round((perf_counter() - due) * 1e6))

    while line := await asyncio.to_thread(sys.stdin.readline):
        task = json.loads(line)
        loads = [
            asyncio.gather(*[client(n, task["seconds"], **load) for n in range(load["clients"])])
            for load in task["loads"]
        ]
        print(json.dumps([[micros for took in await load for micros in took] for load in loads]), flush=True)
