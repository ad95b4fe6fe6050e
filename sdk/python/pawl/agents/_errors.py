"""Records an exception as a failure of an action, and raises it again in a later attempt of the method.

A framework may handle the exception of a model or a tool, and continue. A later attempt must then get the same
exception. Otherwise the agent would take another path, and would find results that were recorded for the first one.
"""

import contextlib
import json
import sys
from typing import Any

from .._wire.errors import Failure


class Raised(Failure):
    """The recorded form of an exception: its class, its message, and those attributes that are JSON."""

    code = "AgentException"

    def __init__(self, error: Exception) -> None:
        super().__init__(f"{type(error).__name__}: {error}")
        self.classes = [[c.__module__, c.__name__] for c in type(error).__mro__]
        self.text = str(error)
        self.attributes: dict[str, Any] = {}
        for name, value in vars(error).items():
            with contextlib.suppress(TypeError, ValueError):
                self.attributes[name] = json.loads(json.dumps(value, allow_nan=False))

    def rebuilt(self) -> Exception:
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
