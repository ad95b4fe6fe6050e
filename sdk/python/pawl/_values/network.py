"""The errors after which an action runs again."""

import errno

from .._wire.errors import Failure, members_of
from .sqlstate import class_of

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


def _package(cls: type) -> str:
    """Leaves out the number of a successor, as in urllib3 and httpx2."""
    return cls.__module__.partition(".")[0].rstrip("0123456789")


def of_network(e: BaseException | None, depth: int = 0) -> bool:
    """Reports whether an error or one of its causes is of the network. Clients wrap these in their own classes."""
    if e is None or isinstance(e, Failure) or depth > 8:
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
