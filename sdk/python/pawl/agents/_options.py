"""The options that all adapters take."""

import logging
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any

from .._calls.actor import Actor
from .._running.backoff import Backoff
from .._running.limit import Limit
from .._running.log import Log
from .._running.misuse import log_once


@dataclass
class Options:
    actor: Actor | None
    name: str
    preview: Log[Any] | None
    plain_tools: Collection[str]
    model_policy: Backoff
    tool_policy: Backoff
    limits: Sequence[Limit]
    signals: tuple[type[Exception], ...] = ()  # the exceptions that are meant for the framework, whatever their cause
    own_errors: tuple[type[Exception], ...] = ()  # the exceptions that the framework raises itself
    at_most_once: Collection[str] = ()


def warn_of_unknown_tools(at_most_once: Collection[str], tools: Collection[str]) -> None:
    """Logs each name that no tool has. It is no error, since an agent may get further tools later."""
    for name in at_most_once:
        if name not in tools:
            text = f"at_most_once names the tool {name}, which the agent does not have: check its spelling"
            log_once(logging.WARNING, text)
