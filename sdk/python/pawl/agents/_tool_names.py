"""Finds the names in `at_most_once` that are misspelt, since the real tool would then be retried."""

import logging
import re
from collections.abc import Collection, Iterable

from .._running.misuse import log_once, misuse
from .._wire.errors import PawlError


class ToolNames:
    """The tools that the agents of one adapter are known to have."""

    def __init__(self) -> None:
        self._known: set[str] = set()
        self._may_grow = False

    def add(self, names: Iterable[str] = (), *, may_grow: bool = False) -> None:
        """With `may_grow`, an agent has a source of tools that may supply further ones, such as an MCP server."""
        self._known.update(names)
        self._may_grow |= may_grow

    def refusal(self, at_most_once: Collection[str], tool: str) -> PawlError | None:
        """Returns the error that stops a tool which is not listed, if an unknown name may stand for it."""
        for name in sorted(set(at_most_once) - self._known):
            text = f"at_most_once names the tool {name}, which the agent does not have"
            if not self._may_grow:
                advice = "If the tool belongs to another agent or a sub-agent, give that agent an adapter of its own"
                return misuse("bad_method", f"{text}: correct the name. {advice}")
            if _resemble(name, tool):
                return misuse("bad_method", f"{text}: write {tool}. If these are two tools, list both")
            log_once(logging.WARNING, f"{text} so far: check its spelling")
        return None


def _common_start(short: str, long: str) -> int:
    return next((i for i, letter in enumerate(short) if letter != long[i]), len(short))


def _resemble(a: str, b: str) -> bool:
    """Allows for case, separators, a prefix such as that of a server, and one slip of the keyboard."""
    short, long = sorted((re.sub(r"[\W_]", "", name).casefold() for name in (a, b)), key=len)
    start = _common_start(short, long)
    end = _common_start(short[start:][::-1], long[start:][::-1])
    of_short, of_long = short[start : len(short) - end], long[start : len(long) - end]
    is_swap = len(of_long) == 2 and of_short == of_long[::-1]
    return long.endswith(short) or len(of_long) <= 1 or is_swap
