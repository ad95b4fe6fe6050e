"""The errors after which an action runs again."""

import email.utils
import errno
import time
from typing import Any

from .._wire.errors import PawlException, members_of
from .sqlstate import causes, class_of

# By package and name, since the clients need not be installed. Subclasses count too.
_CLASSES = {
    "builtins": {"ConnectionError", "TimeoutError"},
    "socket": {"gaierror"},
    "ssl": {"SSLEOFError", "SSLZeroReturnError"},
    "asyncio": {"TimeoutError", "IncompleteReadError"},
    "concurrent": {"TimeoutError"},
    "http": {"IncompleteRead", "BadStatusLine"},
    "httpx": {"RemoteProtocolError", "ReadError", "WriteError", "TimeoutException"},
    "httpcore": {"RemoteProtocolError", "ReadError", "WriteError", "TimeoutException"},
    "aiohttp": {"ServerConnectionError", "ContentLengthError", "TransferEncodingError"},
    "stripe": {"APIConnectionError"},
    "urllib": {"ProtocolError", "TimeoutError"},
}
_UNREACHABLE = {errno.EHOSTUNREACH, errno.EHOSTDOWN, errno.ENETUNREACH, errno.ENETDOWN, errno.ENETRESET}
_STATUS_ATTRIBUTES = "status_code", "status", "http_status"
_BUSY = (429, 503)
_LONGEST_WAIT = 24 * 3600.0  # seconds


def _package(cls: type) -> str:
    """Leaves out the number of a successor, as in urllib3 and httpx2."""
    return cls.__module__.partition(".")[0].rstrip("0123456789")


def of_network(e: BaseException | None, depth: int = 0) -> bool:
    """Reports whether an error or one of its causes is of the network. Clients wrap these in their own classes."""
    if e is None or isinstance(e, PawlException) or depth > 8:
        return False
    if any(c.__name__ in _CLASSES.get(_package(c), ()) for c in type(e).__mro__):
        return True
    if isinstance(e, OSError) and e.errno in _UNREACHABLE:
        return True
    if class_of(e) in ("conflict", "outage"):
        return True
    if (members := members_of(e)) != [e]:
        return all(of_network(member, depth + 1) for member in members)
    return of_network(e.__cause__ or e.__context__, depth + 1)


def status_of(e: BaseException) -> int | None:
    """Returns the status of the HTTP server's answer that an error or one of its causes has."""
    holders = (holder for cause in causes(e) for holder in (cause, getattr(cause, "response", None)))
    found = (getattr(holder, name, None) for holder in holders for name in _STATUS_ATTRIBUTES)
    return next((int(status) for status in found if isinstance(status, int) and 100 <= status < 1000), None)


def retry_after(e: BaseException) -> float | None:
    """Returns the seconds of the header Retry-After, if an error or one of its causes has it with the status 429 or 503.

    The errors of httpx, requests and the clients built on them have a response. Those of urllib, aiohttp and stripe are like one.
    """
    for cause in causes(e):
        response: Any = getattr(cause, "response", None)
        for holder in (cause, response):
            if any(getattr(holder, name, None) in _BUSY for name in _STATUS_ATTRIBUTES):
                headers: Any = getattr(holder, "headers", None)
                header = hasattr(headers, "get") and (headers.get("Retry-After") or headers.get("retry-after"))
                if header and (wait := _seconds_of(str(header).strip())) is not None:
                    return min(max(wait, 0), _LONGEST_WAIT)
    return None


def _seconds_of(header: str) -> float | None:
    if header.isascii() and header.replace(".", "", 1).isdigit():
        return float(header)
    try:
        date = email.utils.parsedate_tz(header)
        return date and email.utils.mktime_tz(date) - time.time()
    except ValueError, OverflowError:
        return None
