"""Notices the events that a task takes after it has lost an `asyncio.wait`, and whose result the workflow never reads."""

import asyncio
import functools
from typing import Any

from .context import replay_here
from .run import Run

_UNREAD = (
    "a task that had lost an asyncio.wait received the event, and nothing read that task's result: cancel the losers"
)


@functools.cache
def watch_races() -> None:
    """Wraps `asyncio.wait`. The wrapper passes on all calls from other code unchanged."""
    module: Any = asyncio
    wait = module.wait

    @functools.wraps(wait)
    async def watched(*args: Any, **options: Any) -> Any:
        done, pending = await wait(*args, **options)
        if replay := replay_here():
            for task in done:
                replay.losers.pop(task, None)
            for task in pending:
                if type(task) is asyncio.Task:
                    _add(replay.losers, task)
        return done, pending

    module.wait = watched


def _add(losers: dict[Any, list[str]], task: Any) -> None:
    def result() -> Any:
        losers.pop(task, None)
        return asyncio.Task[Any].result(task)

    losers.setdefault(task, [])
    task.result = result


def note_answer(run: Run, question: str) -> None:
    """Is called by the code that gets an answer. An `await` of a task shows only in the callbacks of that task."""
    if run.replay and run.replay.losers:
        task: Any = asyncio.current_task(run.loop) if run.loop else None
        if task in run.replay.losers and not task._callbacks:
            run.replay.losers[task].append(question)


def report_unread(run: Run) -> None:
    """Precedes the end of a run. A task that is still running has dropped no result."""
    if not run.replay or not run.replay.losers:
        return
    for task, questions in run.replay.losers.items():
        for question in questions if task.done() and not task.cancelled() else ():
            run.link.notify(run, {"op": "event", "inv": question, "used": True, "text": _UNREAD})
    run.replay.losers.clear()
