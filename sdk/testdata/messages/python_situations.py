"""Collects the situations of python_messages.py, and runs them on one engine."""

import asyncio
import inspect
import logging
import os
import re
from collections.abc import Callable

import pawl

pawl.default_policy(pawl.backoff(timeout="10s"))

SITUATIONS: dict[str, Callable[[], object]] = {}
records: list[logging.LogRecord] = []

_handler = logging.Handler()
_handler.emit = records.append
logging.getLogger("pawl").addHandler(_handler)

_INVOCATION = re.compile(r"(invocation |invocations show )[\w-]{16,}")
_ADDRESS = re.compile(r"0x[0-9a-f]+")


def situation(text: str) -> Callable[[Callable[[], object]], None]:
    """Declares a function that causes a situation. It raises the error, or returns the message."""
    return lambda cause: SITUATIONS.__setitem__(text, cause)


def logged(text: str) -> str:
    """Returns the newest log line that has a text."""
    return next(record.getMessage() for record in reversed(records) if text in record.getMessage())


def message_of(situation: str, cause: Callable[[], object]) -> str:
    try:
        message = asyncio.run(cause()) if inspect.iscoroutinefunction(cause) else cause()
    except (pawl.PawlException, TypeError, ValueError, RuntimeError, AttributeError, AssertionError) as e:
        message = f"{type(e).__name__}: {e}"
    if not isinstance(message, str):
        raise SystemExit(f"{situation}: there is no message")
    message = message.replace(os.path.dirname(__file__) + os.sep, "").replace("testdata/messages/", "")
    return _ADDRESS.sub("0x7f00", _INVOCATION.sub(r"\1ID", message))
