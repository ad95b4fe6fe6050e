"""The databases of this process, in which an erasure removes the results of transactions."""

import asyncio
import weakref
from collections.abc import Callable
from contextlib import AsyncExitStack

from .._values.sqlstate import causes
from .._wire.messages import Message
from .drivers import Driver, SQLAlchemy, driver_of, execute, settled
from .waiting import block

# By the id of the pool, since the proxy of Django's connection has no hash.
_sources: weakref.WeakValueDictionary[int, object] = weakref.WeakValueDictionary()


def add_database(source: object) -> None:
    _sources[id(source)] = source


async def _commit(driver: Driver, statement: str) -> None:
    async with AsyncExitStack() as stack:
        await settled(execute(await driver.begin(stack), statement, {}))


def _has_erased(driver: Driver, statement: str, loop: asyncio.AbstractEventLoop | None) -> bool:
    """Returns False for a source in which no transaction can run."""
    if isinstance(driver, SQLAlchemy) and driver.wrong_engine():
        return False
    try:
        if loop:
            asyncio.run_coroutine_threadsafe(_commit(driver, statement), loop).result()
        else:
            block(_commit(driver, statement))
    except Exception as e:
        if any(type(cause).__name__ == "PoolClosed" for cause in causes(e)):
            return False
        raise
    return True


def erase_results(m: Message, loop_of_methods: Callable[[], asyncio.AbstractEventLoop]) -> Message:
    """Returns the answer to the op erase. It blocks, and runs the statements of async pools on the loop that uses them."""
    answer: Message = {"op": "erased", "run": m["run"], "databases": 0}
    try:
        for driver in map(driver_of, list(_sources.values())):
            answer["databases"] += _has_erased(driver, m["text"], loop_of_methods() if driver.is_async else None)
    except Exception as e:  # noqa: BLE001 - the engine reports it to the caller of the erasure
        answer["error"] = {"message": f"{type(e).__name__}: {e}"[:500]}
    return answer
