"""Observes the calls of running workflows.

It uses the hook for profilers, which also sees built-in functions. Debuggers and coverage tools have other hooks.
"""

import contextlib
import functools
import socket
import sys
from collections.abc import Generator
from contextvars import ContextVar
from types import FrameType
from typing import Any

from ..._running.context import context
from ..._running.run import Run
from .findings import Findings
from .kinds import Kind, is_unseeded, kind_of, module_of
from .stacks import Stacks, module_name

_DATA = {dict, list, set, str, bytes, ContextVar}
_SENDING = {"connect", "connect_ex", "send", "sendall", "sendto", "sendmsg"}
_WRAPPERS = {"pawl._running.wakers": "concurrent.futures.thread"}  # it calls submit outside of the run's context


class Watch:
    """The search in the runs of one exploration or check."""

    def __init__(self, stacks: Stacks, findings: Findings) -> None:
        self._stacks, self._findings = stacks, findings

    @contextlib.contextmanager
    def over(self, run: Run) -> Generator[None]:
        """Observes an attempt on the calling thread, which it may share with others."""
        present: Any = sys.getprofile()
        if present is not None and not callable(present):  # cProfile could not get its hook back
            yield
            return
        hook = getattr(present, "__self__", None)
        if not isinstance(hook, _Hook):
            hook = _Hook(present)
        hook.watches[run] = self
        try:
            yield
        finally:
            hook.remove(run)

    def see(self, run: Run, frame: FrameType, event: str, argument: Any) -> None:
        """Takes a call, or the return from `create_task`."""
        if event == "call":
            module = _WRAPPERS.get(name := module_name(frame), name)
            if kind := _kind_of_frame(module, frame):
                self._note(run, frame.f_back, kind, module, frame.f_code.co_name)
        elif event == "c_call":
            if kind := _kind_of_built_in(argument, frame):
                self._note(run, frame, kind, module_of(argument), argument.__name__)
        else:
            self._stacks.note_task(argument, frame)

    def _note(self, run: Run, caller: FrameType | None, kind: Kind, module: str, function: str) -> None:
        if place := self._stacks.place_of(caller, through_libraries=kind.leaves_process):
            self._findings.add(run.type_name, place, kind, f"{module.partition('._')[0]}.{function}")


class _Hook:
    """The profile function of one thread, for as long as that has an observed attempt."""

    def __init__(self, earlier: Any) -> None:
        self.watches: dict[Run, Watch] = {}
        self._earlier = earlier
        sys.setprofile(self._on_event)

    def remove(self, run: Run) -> None:
        del self.watches[run]
        if not self.watches and sys.getprofile() == self._on_event:
            sys.setprofile(self._earlier)

    def _on_event(self, frame: FrameType, event: str, argument: Any) -> None:
        if self._earlier:
            self._earlier(frame, event, argument)
        if event == "call":  # most events end here, so these lines decide the cost of a test
            if not _may_slip(frame.f_globals.get("__name__"), frame.f_code.co_name):
                return
        elif event == "c_call":
            if type(getattr(argument, "__self__", None)) in _DATA or argument.__module__ == "builtins":
                return
        elif event != "return" or frame.f_code.co_name != "create_task":
            return
        here = context.get()
        if here.run and not here.action and (watch := self.watches.get(here.run)):
            watch.see(here.run, frame, event, argument)


@functools.cache
def _may_slip(module: str, function: str) -> bool:
    return module == "random" or kind_of(_WRAPPERS.get(module, module), function) is not None


def _kind_of_frame(module: str, frame: FrameType) -> Kind | None:
    if module == "random":
        return Kind.RANDOM if is_unseeded(frame.f_locals.get("self")) else None
    kind = kind_of(module, frame.f_code.co_name)
    return None if kind is Kind.TIMER and frame.f_locals.get("delay") == 0 else kind


def _kind_of_built_in(function: Any, caller: FrameType) -> Kind | None:
    if not hasattr(function, "__self__"):
        return None
    owner, name = function.__self__, function.__name__
    if name in _SENDING and isinstance(owner, socket.socket):
        return None if caller.f_code.co_name == "_write_to_self" else Kind.NETWORK  # that wakes an event loop
    return Kind.RANDOM if is_unseeded(owner) else kind_of(module_of(function), name)
