"""The options that all adapters take."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._calls.actor import Actor
from .._running.backoff import Backoff
from .._running.limit import Limit
from .._running.log import Log
from ._tool_names import ToolNames

type Preview = Log[Any] | Callable[[str], None]


@dataclass
class Options:
    actor: Actor | None
    name: str
    preview: Preview | None
    plain_tools: Collection[str]
    model_policy: Backoff
    tool_policy: Backoff
    limits: Sequence[Limit]
    signals: tuple[type[Exception], ...] = ()  # the exceptions that are meant for the framework, whatever their cause
    own_errors: tuple[type[Exception], ...] = ()  # the exceptions that the framework raises itself
    at_most_once: Collection[str] = ()
    tool_names: ToolNames = field(default_factory=ToolNames)
