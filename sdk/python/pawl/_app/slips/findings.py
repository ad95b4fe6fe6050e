"""Collects the mistakes that no comment silences."""

import linecache
import logging
import os
import re
from typing import NamedTuple

from ..._running.misuse import log_once
from .kinds import Kind

_COMMENT = re.compile(r"#.*\bpawl:ignore\b\W+\w")


class Place(NamedTuple):
    file: str
    line: int

    def __str__(self) -> str:
        return f"{self.file.removeprefix(os.getcwd() + os.sep)}:{self.line}"

    def source(self) -> str:
        return linecache.getline(self.file, self.line)

    def is_silenced(self) -> bool:
        above = Place(self.file, self.line - 1).source().lstrip()
        return bool(_COMMENT.search(self.source()) or _COMMENT.match(above))


class Findings:
    """Any thread may add to it."""

    def __init__(self) -> None:
        self._texts: dict[tuple[Place, Kind], str] = {}

    def add(self, workflow: str, place: Place, kind: Kind, subject: str) -> None:
        key = place, Kind.NETWORK if kind.leaves_process else kind  # a query also uses a socket
        if key not in self._texts:
            self._texts[key] = f"{place}: the workflow {workflow} {kind.value.format(subject)}"

    def errors(self) -> list[str]:
        """Returns the findings that fail, and logs the others. Code without its source cannot show a comment."""
        errors: list[str] = []
        for (place, _), finding in sorted(self._texts.copy().items(), key=lambda item: item[0][0]):
            if place.is_silenced():
                continue
            text = f'{finding}. If it is harmless, add the comment "# pawl:ignore" with a reason'
            if place.source():
                errors.append(text)
            else:
                log_once(logging.WARNING, text)
        return errors
