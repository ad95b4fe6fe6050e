"""The differences that this package finds itself, and for which a workflow's run is not parked."""

from collections.abc import Callable

from .._wire.messages import Message

_LONGEST_CAUSE = 400  # characters
_ROOM_FOR_DEFAULTS = 100


class Waivers:
    """A cause names a difference in words that are the same in each attempt. The engine records the waived causes."""

    def __init__(self, run: Message, send: Callable[[Message], None]) -> None:
        self._causes: set[str] = set(run.get("waived", ()))
        self._accepts: bool = run.get("accepts", False)
        self._send = send

    def has(self, cause: str) -> bool:
        return cause[:_LONGEST_CAUSE] in self._causes

    def passes(self, cause: str) -> bool:
        """Reports whether the run continues, and waives a cause that an operator has just accepted."""
        if self._accepts:
            self.note(cause)
        return self.has(cause)

    def note_default(self, cause: str) -> None:
        """Records that a field had its default value, for a later release that lacks the field."""
        if len(self._causes) < _ROOM_FOR_DEFAULTS and len(cause) < _LONGEST_CAUSE:
            self.note(cause)

    def behind(self, prefix: str) -> list[str]:
        """Returns the rest of each cause that begins with a text."""
        return [cause.removeprefix(prefix) for cause in self._causes.copy() if cause.startswith(prefix)]

    def note(self, cause: str) -> None:
        """Keeps a fact for the later attempts."""
        if not self.has(cause):
            self._causes.add(cause[:_LONGEST_CAUSE])
            self._send({"op": "waive", "name": cause[:_LONGEST_CAUSE]})
