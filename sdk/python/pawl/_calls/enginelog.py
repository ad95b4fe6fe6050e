"""Passes the warnings and errors of the engine to `logging`."""

import json
import logging
import re
import threading
from collections import deque

from .._running.workers import Workers
from .._wire.messages import Message

_log = logging.getLogger("pawl.engine")
_NEEDS_QUOTES = re.compile(r'^$|[\s="\x00-\x1f]')


class EngineLog:
    """Logs lines in their order. A handler may block or use Pawl, so the thread that reads the connection runs none."""

    def __init__(self, workers: Workers) -> None:
        self._workers = workers
        self._lines: deque[Message] = deque()  # the first is being logged
        self._changed = threading.Condition()

    def add(self, line: Message) -> None:
        with self._changed:
            self._lines.append(line)
            is_first = len(self._lines) == 1
        if is_first and not self._workers.in_thread(self._drain):  # an interpreter that is ending starts no thread
            self._drain()

    def flush(self, seconds: float) -> None:
        with self._changed:
            self._changed.wait_for(lambda: not self._lines, seconds)

    def _drain(self) -> None:
        more = True
        while more:
            try:
                _emit(self._lines[0])
            except Exception:  # of a filter or a handler
                logging.getLogger("pawl").exception("cannot log a line of the engine")
            finally:
                with self._changed:
                    self._lines.popleft()
                    more = bool(self._lines)
                    self._changed.notify_all()


def _emit(line: Message) -> None:
    """The template is the same for each kind of problem, since error trackers group by it."""
    attributes: dict[str, str] = dict(line.get("attributes", ()))
    details = " ".join(f"{name}={_quoted(value)}" for name, value in attributes.items())
    level = logging.ERROR if line["level"] == "error" else logging.WARNING
    _log.log(level, line["text"].replace("%", "%%") + "%s", details and f": {details}", extra={"pawl": attributes})


def _quoted(value: str) -> str:
    return json.dumps(value, ensure_ascii=False) if _NEEDS_QUOTES.search(value) else value
