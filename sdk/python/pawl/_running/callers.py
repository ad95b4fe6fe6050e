"""The code of the application that has called into Pawl."""

import dis
import inspect
import os
import sys
from types import FrameType

_OWN_FILES = os.path.dirname(os.path.dirname(__file__)) + os.sep
_COMPREHENSIONS = "<listcomp>", "<setcomp>", "<dictcomp>", "<genexpr>"
_ASYNC = inspect.CO_COROUTINE | inspect.CO_ITERABLE_COROUTINE | inspect.CO_ASYNC_GENERATOR


def caller() -> FrameType:
    """Returns the innermost frame outside of this package."""
    frame = sys._getframe(1)  # pyright: ignore[reportPrivateUsage]
    while frame.f_back and frame.f_code.co_filename.startswith(_OWN_FILES):
        frame = frame.f_back
    return frame


def place_of(frame: FrameType) -> str:
    return f"{frame.f_code.co_filename}:{frame.f_lineno}"


def can_await(frame: FrameType) -> bool:
    """Reports whether a frame is that of an `async def`, or of a comprehension in one."""
    while frame.f_back and frame.f_code.co_name in _COMPREHENSIONS and not frame.f_code.co_flags & _ASYNC:
        frame = frame.f_back
    return bool(frame.f_code.co_flags & _ASYNC)


def discards_result(frame: FrameType) -> bool:
    """Reports whether the call that a frame is making is a statement of its own."""
    following = (dis.opname[op] for op in frame.f_code.co_code[frame.f_lasti + 2 :: 2])
    return next((name for name in following if name != "CACHE"), "") == "POP_TOP"
