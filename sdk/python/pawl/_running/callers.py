"""The code of the application that has called into Pawl."""

import dis
import functools
import inspect
import itertools
import os
import sys
from types import CodeType, FrameType

_OWN_FILES = os.path.dirname(os.path.dirname(__file__)) + os.sep
_ASYNC = inspect.CO_COROUTINE | inspect.CO_ITERABLE_COROUTINE | inspect.CO_ASYNC_GENERATOR
_AWAIT = "GET_AWAITABLE"
_VARIABLES = "LOAD_FAST", "LOAD_DEREF", "STORE_FAST_LOAD_FAST"


def caller() -> FrameType:
    """Returns the innermost frame outside of this package."""
    frame = sys._getframe(1)  # pyright: ignore[reportPrivateUsage]
    while frame.f_back and frame.f_code.co_filename.startswith(_OWN_FILES):
        frame = frame.f_back
    return frame


def place_of(frame: FrameType) -> str:
    return f"{frame.f_code.co_filename}:{frame.f_lineno}"


def can_await(frame: FrameType) -> bool:
    """Reports whether a frame is that of an `async def`, or of a generator expression in one."""
    while frame.f_back and frame.f_code.co_name == "<genexpr>" and not frame.f_code.co_flags & _ASYNC:
        frame = frame.f_back
    return bool(frame.f_code.co_flags & _ASYNC)


def discards_result(frame: FrameType) -> bool:
    """Reports whether the call that a frame is making is a statement of its own."""
    return _use_of_result(frame.f_code, frame.f_lasti) == "POP_TOP"


def may_await_result(frame: FrameType) -> bool:
    """Reports whether the result of a frame's call can still be awaited, as by `gather`."""
    return (can_await(frame) and not discards_result(frame)) or returns_to_await(frame)


def returns_to_await(frame: FrameType) -> bool:
    """Reports whether the result of a frame's call is returned to code that awaits it, directly or by its variable."""
    while (use := _use_of_result(frame.f_code, frame.f_lasti)) == "RETURN_VALUE" and frame.f_back:
        if frame.f_code.co_flags & _ASYNC:  # the caller awaits this coroutine, and not its result
            break
        frame = frame.f_back
    return use == _AWAIT


@functools.lru_cache(maxsize=1024)
def _use_of_result(code: CodeType, call: int) -> str:
    """Returns the instruction that takes the result of the call at an offset. A variable that is awaited counts as that await."""
    steps = [step for step in dis.get_instructions(code) if step.offset > call and step.opname != "EXTENDED_ARG"]
    if not steps:
        return ""
    if steps[0].opname.startswith(("STORE_FAST", "STORE_DEREF")):
        awaited = (step for step, following in itertools.pairwise(steps) if following.opname == _AWAIT)
        if any(step.opname.startswith(_VARIABLES) and _names(step)[-1] == _names(steps[0])[0] for step in awaited):
            return _AWAIT
    return steps[0].opname


def _names(step: dis.Instruction) -> tuple[str, ...]:
    """One instruction may store or load two variables."""
    names: str | tuple[str, ...] = step.argval
    return names if isinstance(names, tuple) else (names,)
