"""The worker of internal/bench/aged on DBOS Transact, in its default settings. The argument is the URL of PostgreSQL."""

# Only the benchmark installs DBOS, so the type checker does not know it.
# mypy: disable-error-code="import-not-found, untyped-decorator, no-any-return"

import asyncio
import os
import sys

from dbos import DBOS, SetWorkflowID
from worker import PATIENCE, PAYMENT, Pay, serve

url = sys.argv[1].replace("postgres:", "postgresql:", 1)
DBOS(
    config={
        "name": "bench",
        "system_database_url": url,
        "executor_id": f"worker-{os.getpid()}",
        "log_level": "ERROR",
    }
)


@DBOS.step()
async def echo(text: str) -> str:
    return text


@DBOS.workflow()
async def order() -> str:
    return (
        await echo("reserve") + await echo("charge") + await DBOS.recv_async("payment", PATIENCE) + await echo("ship")
    )


async def start(id: str) -> Pay:
    with SetWorkflowID(id):
        run = await DBOS.start_workflow_async(order)

    async def pay() -> str:
        await DBOS.send_async(id, PAYMENT, "payment")
        return await run.get_result()

    return pay


DBOS.launch()
asyncio.run(serve(start))
DBOS.destroy()
