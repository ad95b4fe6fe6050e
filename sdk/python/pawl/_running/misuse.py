"""Misuse of the package. It is logged, since the application, a future or a library may swallow the error."""

import logging

from .._wire.errors import PawlError

_MOST_TEXTS = 1000
_logged: set[str] = set()


def log_once(level: int, text: str) -> None:
    """Logs a text unless this process has logged it before."""
    if text not in _logged:
        if len(_logged) >= _MOST_TEXTS:
            _logged.clear()
        _logged.add(text)
        logging.getLogger("pawl").log(level, "%s", text)


def misuse(code: str, text: str) -> PawlError:
    """Logs a misuse, and returns the error to raise."""
    log_once(logging.ERROR, text)
    return PawlError(code, text)
