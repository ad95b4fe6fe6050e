"""Values that are the same in each replay of a workflow, and changes of workflows with open runs."""

import logging
import os
import sys
from collections.abc import Generator
from types import FrameType
from typing import Any, NoReturn
from uuid import UUID

from .._running.context import context, leave_action, replay_here, steady_here
from .._running.misuse import misuse
from .._running.waiting import Work, block, running_loop, tracked
from .._wire.messages import text
from .calls import request

# The adapters of agents count as the application.
_OWN_FOLDER = os.path.join(os.path.dirname(os.path.dirname(__file__)), "_")


def _in_workflow() -> bool:
    """Reports whether the caller is the code of a workflow."""
    c = context.get()
    return c.run is not None and c.run.is_workflow and (not c.action or leave_action())


def _draw(name: str) -> bytes:
    leave_action()
    return steady.draw(name) if (steady := steady_here()) else os.urandom(16)


def random(name: str = "") -> float:
    """Returns a random number in [0, 1) that is the same in each replay of a workflow, and each attempt of a method.

    Use it there instead of Python's `random`, which would change the inputs of steps. Each call returns a new number.
    Each `name` has its own sequence, so a later release can add a use without changing the other numbers.

    In an action, a read-only method or a client, the number comes from the operating system. Generate secrets in an
    action.
    """
    return (int.from_bytes(_draw(name)[:8], "big") >> 11) / (1 << 53)


def uuid(name: str = "") -> str:
    """Returns a version 4 UUID that is the same in each replay of a workflow, and each attempt of a method.

    Use it there instead of `uuid.uuid4()`, but not as a secret. `name` works as in `random`.
    """
    return str(UUID(bytes=_draw(name)[:16], version=4))


def replaying() -> bool:
    """Returns whether the workflow is replaying code that it already ran. Use it to avoid duplicate log lines.

    Never let it decide whether a step runs, because the replay would then not match the recorded steps.
    """
    replay = replay_here()
    return replay is not None and replay.replays


def silent_in_replay(record: logging.LogRecord) -> bool:
    """A logging filter that drops your log records while a workflow replays: `handler.addFilter(silent_in_replay)`."""
    return record.name == "pawl" or not replaying()


class _Patched:
    """Unlike a coroutine, it is not true when its await is forgotten."""

    def __init__(self, work: Work[bool]) -> None:
        self._work = work

    def __await__(self) -> Generator[Any, None, bool]:
        return self._work.__await__()

    def __bool__(self) -> NoReturn:
        self._work.close()
        raise misuse("bad_method", "on an event loop, patched must be awaited: write if await patched(name)")


def _stack(frame: FrameType | None) -> str:
    """Returns a text that is the same for all calls from one place in this process."""
    places: list[tuple[str, int]] = []
    while frame and not frame.f_code.co_filename.startswith(_OWN_FOLDER):
        places.append((frame.f_code.co_filename, frame.f_lineno))
        frame = frame.f_back
    return str(hash(tuple(places)))


def patched(name: str) -> Any:
    """Lets you add or remove a step while runs of the workflow are open: `if await patched("audit"): ...`.

    Without it, a run that has already passed that point would not match its recorded steps, and would be parked.
    `patched` is false where a run has already passed without the change, and true from the run's current point on. Each
    replay gets the same answers. A plain workflow needs no await. Outside of workflows it is true.

    You can use one name at several points in the code; a point is identified by its call stack. Only the point that
    asks first can change the answer, and the others repeat it. So a patch can move a step across a wait, and a loop
    switches at its next round.
    """
    m = {"op": "patched", "name": text("the name of a patch", name), "stack": _stack(sys._getframe(1))}  # pyright: ignore[reportPrivateUsage]

    async def work() -> bool:
        return not _in_workflow() or bool(await request(m))

    return _Patched(tracked(f'patched("{name}")', work())) if running_loop() else block(work())
