"""The worker of internal/bench/shapes on DBOS Transact, in its default settings."""

# Only the benchmark installs DBOS, so the type checker does not know it.
# mypy: disable-error-code="import-not-found, untyped-decorator, no-any-return"

import asyncio
import os
import threading
import time
import traceback
from datetime import UTC, datetime, timedelta

from dbos import DBOS, SetWorkflowID
from shape import KEEP, URL, page, serve

DBOS(config={"name": "bench", "system_database_url": URL.replace("postgres:", "postgresql:", 1), "log_level": "ERROR"})


@DBOS.step()
async def fetch(size: int) -> dict[str, str]:
    return page(size)


@DBOS.workflow()
async def pages(steps: int, size: int) -> int:
    total = 0
    for _ in range(steps):
        total += len((await fetch(size))["text"])
    return total


async def run(id: str, steps: int, size: int) -> int:
    with SetWorkflowID(id):
        started = await DBOS.start_workflow_async(pages, steps, size)
    return await started.get_result()


def keep_deleting() -> None:
    """The retention of DBOS. An error ends the process, since the measurement would lack the retention."""
    try:
        while True:
            time.sleep(KEEP / 10)
            before = (datetime.now(UTC) - timedelta(seconds=KEEP)).isoformat()
            if ended := DBOS.list_workflows(completed_before=before, load_input=False, load_output=False):
                DBOS.delete_workflows([run.workflow_id for run in ended])
    finally:
        traceback.print_exc()
        os._exit(1)


DBOS.launch()
threading.Thread(target=keep_deleting, daemon=True).start()
asyncio.run(serve(run))
