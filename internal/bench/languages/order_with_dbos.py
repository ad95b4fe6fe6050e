"""Places orders of three steps with DBOS Transact, in its default settings. The arguments are async or plain, and the URL of PostgreSQL."""

# Only the benchmark installs DBOS, so the type checker does not know it.
# mypy: disable-error-code="import-not-found, untyped-decorator, no-any-return"

import asyncio
import sys

from dbos import DBOS, SetWorkflowID
from load import STEPS, measure

style, url = sys.argv[1:]
DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})


@DBOS.step()
def plain_step(name: str) -> str:
    return name


@DBOS.workflow()
def plain_order() -> str:
    return "".join(plain_step(step) for step in STEPS)


@DBOS.step()
async def async_step(name: str) -> str:
    return name


@DBOS.workflow()
async def async_order() -> str:
    return "".join([await async_step(step) for step in STEPS])


def place(id: str) -> str:
    with SetWorkflowID(id):
        return plain_order()


async def place_async(id: str) -> str:
    with SetWorkflowID(id):
        return await async_order()


DBOS.launch()
asyncio.run(measure(place if style == "plain" else place_async, threads=style == "plain", order=True))
