"""Records an exception as a failure of an action, and raises it again in a later attempt of the method.

A framework may handle the exception of a model or a tool, and continue. A later attempt must then get the same
exception. Otherwise the agent would take another path, and would find results that were recorded for the first one.
"""

import contextlib
import json
import sys
from typing import Any

from .._running.context import context
from .._running.raised import with_present_classes
from .._values.ending import ending
from .._values.thrown import raised_by, thrown_of
from .._wire.errors import Failure, PawlError
from .._wire.marks import from_text, text_of


class Stopped(PawlError):
    """Raised by a durable agent when its run or method is canceled. Its code is `canceled`.

    `messages` is the history so far, in the framework's format: the prompt, a result for every tool call, and the text
    that the model had streamed. Save it if a later run should continue the conversation. `text` is the streamed text
    alone.
    """

    code = "canceled"

    def __init__(self, reason: str, text: str = "") -> None:
        super().__init__("canceled", reason)
        self.text = text
        self.messages: list[Any] = []


def form_of(error: Exception) -> str:
    """Returns the recorded form of an exception, with its class, attributes and causes."""
    problem = ending(error)["error"] | thrown_of(error, in_workflow=True)
    problem.pop("stack", None)
    return text_of(problem)


def error_in(form: str) -> Exception:
    problem, run = from_text(form), context.get().run
    return raised_by(with_present_classes(problem, run) if run else problem, exact=True)


class Raised(Failure):
    """The failure of an action whose step has ended with an exception."""

    code = "AgentException"
    text: str  # Pawl 0.4 recorded these two and `classes` in place of `end`
    attributes: dict[str, Any]

    def __init__(self, error: Exception, end: dict[str, Any]) -> None:
        super().__init__(f"{type(error).__name__}: {error}")
        self.end = json.dumps(end)

    def step_end(self) -> dict[str, Any]:
        end: dict[str, Any] = json.loads(self.end) if hasattr(self, "end") else {"raised": form_of(self._rebuilt())}
        return end

    def _rebuilt(self) -> Exception:
        """Returns an exception of the recorded class, or of its nearest base class that this process has imported."""
        for module, name in getattr(self, "classes", ()):  # the attributes of a very large failure are dropped
            cls = getattr(sys.modules.get(module), name, None)
            if isinstance(cls, type) and issubclass(cls, Exception):
                with contextlib.suppress(TypeError):
                    error = cls.__new__(cls, self.text)  # its __init__ may have any parameters
                    error.args = (self.text,)
                    vars(error).update(self.attributes)
                    return error
        return self
