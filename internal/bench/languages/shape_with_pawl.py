"""Pawl's worker of internal/bench/shapes."""

import asyncio

import pawl
from shape import KEEP, URL, page, serve

pawl.default_policy(pawl.backoff(timeout="10s"))


async def fetch(size: int, _key: str) -> dict[str, str]:
    return page(size)


@pawl.workflow(keep=KEEP)
async def pages(shape: dict[str, int]) -> int:
    total = 0
    for _ in range(shape["steps"]):
        total += len((await pawl.act_on("fetch", fetch, shape["bytes"]))["text"])
    return total


async def run(id: str, steps: int, size: int) -> int:
    started = await pawl.start(pages.ref(id), {"steps": steps, "bytes": size})
    return await started.aresult()


async def main() -> None:
    pawl.connect(URL)
    pawl.serve(pages)
    await serve(run)


asyncio.run(main())
