"""Finds the line of the application that is responsible for a call."""

import asyncio
import re
import weakref
from collections.abc import Iterator
from types import FrameType

from ..._wire.transport import running_loop
from .application import Application
from .findings import Place

# All that runs below these modules is exempt, also the application's own handlers, and the modules that an import runs.
_EXEMPT = re.compile(r"(logging|structlog|loguru\._handler|opentelemetry\.sdk|importlib|_frozen_importlib)\b")
# The own traffic of these is exempt: telemetry, and an agent's session, whose constructor creates its tables.
_SELF_CONTAINED = re.compile(
    r"(opentelemetry|sentry_sdk|ddtrace|datadog|statsd|newrelic|elasticapm|logfire|langfuse|prometheus_client"
    r"|agents\.memory|agents\.extensions\.memory)\b"
)
# The wrappers of tracers around clients carry the application's requests.
_INSTRUMENTATION = re.compile(r"\w+\.(instrumentation|integrations|contrib|hooks)\b|sentry_sdk\.utils")
# These call a function on behalf of their caller.
_PASSING = ("pawl._running.wakers", "pawl._app.slips.wall_clock", "pydantic.main")
_CALLERS_OF_WORKFLOWS = ("pawl._running.execution._execute", "pawl._running.method.invoke")


def module_name(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__"))


def _frames(frame: FrameType | None) -> Iterator[FrameType]:
    """Yields the frames of a workflow's function or of one of its tasks, from the inside."""
    while frame and module_name(frame) != "asyncio.events":
        if f"{module_name(frame)}.{frame.f_code.co_name}" in _CALLERS_OF_WORKFLOWS:
            return
        if module_name(frame) not in _PASSING:
            yield frame
        frame = frame.f_back


class Stacks:
    def __init__(self, application: Application) -> None:
        self._application = application
        self._origins = weakref.WeakKeyDictionary[object, Place]()  # by task

    def note_task(self, task: object, creator: FrameType) -> None:
        """The stack of a task, as in `gather(client.get(url))`, may have no frame of the application."""
        if isinstance(task, asyncio.Task) and (place := self.place_of(creator, through_libraries=True)):
            self._origins[task] = place

    def place_of(self, caller: FrameType | None, *, through_libraries: bool) -> Place | None:
        """Returns None for a call that a library makes by itself, and under a hook or a validator that Pawl calls."""
        place = None
        for frame in _frames(caller):
            module = module_name(frame)
            if module.startswith("pawl.") or _EXEMPT.match(module):
                return None
            if place:
                continue
            if not self._application.has(frame.f_globals):
                if not through_libraries or (_SELF_CONTAINED.match(module) and not _INSTRUMENTATION.match(module)):
                    return None
            elif not frame.f_code.co_filename.startswith("<"):  # else it is generated, as in a dataclass
                place = Place(frame.f_code.co_filename, frame.f_lineno)
        if not place and through_libraries and running_loop() and (task := asyncio.current_task()):
            return self._origins.get(task)
        return place
