"""The results of new steps in a dry pass: a replay without effects, which checks the code against a run's record."""

import asyncio
import enum
from typing import Any, NoReturn

from .._values.data import Codec, hint_of
from .._wire.messages import Message
from .run import Run


def needs_result(run: Run) -> NoReturn:
    """Ends a dry pass whose code cannot continue without the real result of a new step."""
    if not run.over:
        run.link.notify(run, {"op": "needs_result"})
        run.rests = run.over = True
        raise asyncio.CancelledError
    run.park("the code needs the real result of a new step")


class Placeholder:
    """Each use ends the pass. Only its truth is known, since the pass with None has tried the other way."""

    __slots__ = ("_run",)

    def __init__(self, run: Run) -> None:
        object.__setattr__(self, "_run", run)

    def __bool__(self) -> bool:
        return True

    def _use(self, *_: object) -> NoReturn:
        needs_result(object.__getattribute__(self, "_run"))

    __getattribute__ = _use  # isinstance reads __class__


_ARITHMETIC = "add sub mul truediv floordiv mod pow and or xor lshift rshift matmul divmod"
_USES = "eq ne lt le gt ge hash str repr format bytes len iter reversed contains getitem setitem delitem setattr call int float index round neg pos abs invert fspath enter"
for _name in (*_USES.split(), *_ARITHMETIC.split(), *(f"r{name}" for name in _ARITHMETIC.split())):
    setattr(Placeholder, f"__{_name}__", Placeholder._use)  # pyright: ignore[reportPrivateUsage]


def placeholder(run: Run, reply: Message, kind: Codec | None) -> Any:
    """Returns the result for an answer with `guess`. Nothing sees a comparison with `is`, so a bool is real, and an enum ends the pass."""
    if not reply.get("other"):
        return None
    if (hint := hint_of(kind)) is bool:
        return True
    if isinstance(hint, enum.EnumMeta):
        needs_result(run)
    return Placeholder(run)
