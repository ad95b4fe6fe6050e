"""The ways to an engine: a child process, or a socket of a server."""

import asyncio
import contextlib
import io
import os
import re
import socket
import subprocess
import sys
import threading
import urllib.parse
from collections import deque
from collections.abc import Callable, Iterator
from typing import cast

from .errors import PawlError
from .messages import Message
from .reading import messages_of

NO_BINARY = "install the wheel of pawl-sdk for this platform, or set PAWL_BIN to the program pawl"
_BATCH = 24  # lines, on which the engine can work while the next ones are made
_PIECE = 1 << 20  # bytes
_SILENCE = 10  # seconds; over TCP the server sends a ping every two

running_loop: Callable[[], asyncio.AbstractEventLoop | None] = asyncio._get_running_loop  # exported; the other one raises


def binary() -> str | None:
    """Returns the engine's program: that of PAWL_BIN, or the one in the wheel."""
    own = os.path.join(os.path.dirname(os.path.dirname(__file__)), "bin", "pawl.exe" if sys.platform == "win32" else "pawl")
    return os.environ.get("PAWL_BIN") or (own if os.path.exists(own) else None)


class Connection:
    """A socket, or on Windows the pipes of a child."""

    def __init__(self, sock: socket.socket | None, process: "subprocess.Popen[bytes] | None" = None) -> None:
        self._sock, self._process = sock, process
        self._streams: list[socket.socket | io.FileIO]
        self._read: Callable[[int], bytes]
        self._write: Callable[[bytes], object]
        if sock:
            self._streams, self._read, self._write = [sock], sock.recv, sock.sendall
        elif process:
            into, out = cast(io.FileIO, process.stdin), cast(io.FileIO, process.stdout)
            self._streams, self._read, self._write = [into, out], out.read, into.write

    def batches(self) -> Iterator[list[Message]]:
        """Yields the messages that have arrived together, until the connection ends."""
        parts = list[bytes]()
        while chunk := self._read(1 << 16):
            whole, newline, rest = chunk.rpartition(b"\n")
            if newline:
                whole, parts = b"".join([*parts, whole]), []
                yield messages_of(whole)
            parts.append(rest)

    def write(self, lines: bytes) -> None:
        """Writes long lines in pieces, since the timeout of a socket holds for a whole write."""
        if len(lines) <= _PIECE:
            self._write(lines)
            return
        for start in range(0, len(lines), _PIECE):
            self._write(lines[start : start + _PIECE])

    def interrupt(self) -> None:
        """Ends the connection for the thread that reads it."""
        with contextlib.suppress(OSError):
            self._sock.shutdown(socket.SHUT_RDWR) if self._sock else self._streams[0].close()

    def release(self) -> None:
        """Closes the descriptors of this process, and leaves those of its parent in use."""
        for stream in self._streams:
            stream.close()

    def close(self) -> None:
        """Also waits until a child has released its directory, or continues for other processes."""
        with contextlib.suppress(OSError, ValueError):
            if self._process:
                self._sock.shutdown(socket.SHUT_WR) if self._sock else self._streams[0].close()
                while self._read(1 << 16):
                    pass
        self.release()
        if self._process:
            try:
                self._process.wait(0.1)
            except subprocess.TimeoutExpired:
                with contextlib.suppress(RuntimeError):  # the interpreter is ending
                    threading.Thread(target=self._process.wait, name="pawl engine", daemon=True).start()


class Writer:
    """Writes lines in order, from any thread. Lines that are ready together leave in one write."""

    def __init__(self, connection: Connection) -> None:
        self._connection: Connection | None = connection
        self._lines: deque[bytes] = deque()
        self._writing = threading.Lock()
        self._flusher: object = None  # the loop that will flush

    def add(self, line: bytes) -> None:
        """Queues a line, which leaves with the next flush."""
        self._lines.append(line)

    def flush_soon(self, alone: bool) -> None:
        """Lets the other tasks of the loop add their lines first, unless the sender is alone."""
        loop = None if alone or len(self._lines) >= _BATCH else running_loop()
        if loop is None:
            self.flush()
        elif self._flusher is not loop:
            self._flusher = loop
            loop.call_soon(self.flush)

    def flush(self) -> None:
        self._flusher = None
        while self._lines and self._writing.acquire(blocking=False):  # else the thread that writes takes them
            connection = self._connection
            try:
                batch = b"".join([self._lines.popleft() for _ in range(len(self._lines))])
                if connection:
                    connection.write(batch)
            except (OSError, ValueError):
                assert connection
                connection.interrupt()
            finally:
                self._writing.release()

    def close(self) -> None:
        """Writes the queued lines, and discards later ones."""
        self.flush()
        with self._writing:
            self._connection = None


def or_default(engine: str | None) -> str:
    return engine or os.environ.get("PAWL_ENGINE") or "./data"


def directory_of(engine: str | None) -> str | None:
    """Returns the data directory that `dial` would open, or None for a server or a shared engine."""
    engine = or_default(engine)
    if engine.startswith("local:"):
        return urllib.parse.unquote(engine.removeprefix("local:").partition("?")[0])
    return None if re.match(r"[^/]{2,}:", engine) else engine


def dial(engine: str | None, token: str | None, outbox: str | None = None) -> Connection:
    """Connects once. After a PawlError, another attempt is useless."""
    engine = or_default(engine)
    token = (token or os.environ.get("PAWL_TOKEN", "")).strip()
    if not engine.startswith(("unix:", "http:", "https:")):
        outbox = outbox or os.environ.get("PAWL_OUTBOX", "")
        return child([], PAWL_ENGINE=engine, PAWL_TOKEN=token, PAWL_OUTBOX=outbox, PAWL_EMBED_STAYS="1")  # arguments would show a password to all users
    if outbox:
        raise PawlError(
            "bad_method",
            "the option outbox is for an engine that this process starts, but this process connects to a server: "
            "give --outbox to pawl serve",
        )
    try:
        return _server(engine, token)
    except _TicketNeededError as e:
        return _server(engine, token, e.nonce)


class _TicketNeededError(Exception):
    """The server has the token of its owner, and has named the nonce for a ticket."""

    def __init__(self, nonce: str) -> None:
        self.nonce = nonce


def _server(engine: str, token: str, nonce: str = "") -> Connection:
    with contextlib.ExitStack() as on_error:
        if engine.startswith("unix:"):
            sock = on_error.enter_context(socket.socket(socket.AF_UNIX))
            sock.connect(engine.removeprefix("unix:"))
            _upgrade(sock, "localhost", token)
        else:
            url = urllib.parse.urlsplit(engine)
            sock = on_error.enter_context(_tcp(url))
            if nonce:
                from .owner import ticket  # most programs reach no port

                token = ticket(sock.getpeername(), nonce)
            _upgrade(sock, url.netloc, token, may_ask=not token and not nonce)
        on_error.pop_all()
    return Connection(sock)


def dial_test_engine(directory: str) -> Connection:
    """The program may have set these variables again, as from a file .env."""
    engine = f"local:{urllib.parse.quote(directory)}?durability=process"
    return child([], PAWL_ENGINE=engine, PAWL_TOKEN="", PAWL_OUTBOX="", PAWL_WEBHOOK="", PAWL_EMBED_STAYS="1", PAWL_EMBED_TEMPORARY="1")


def child(flags: list[str], **variables: str) -> Connection:
    command, env = [binary() or "pawl", "embed", *flags], os.environ | variables
    try:
        if sys.platform == "win32":
            return Connection(None, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=env, bufsize=0))
        here, there = socket.socketpair()
        with there:
            here.settimeout(None)
            return Connection(here, subprocess.Popen(command, stdin=there.fileno(), stdout=there.fileno(), env=env))
    except OSError as e:
        raise PawlError("no_app", f"cannot start the engine ({e}): {NO_BINARY}") from None


def _tcp(url: urllib.parse.SplitResult) -> socket.socket:
    sock = socket.create_connection((url.hostname, url.port or (80 if url.scheme == "http" else 443)), _SILENCE)
    sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if url.scheme == "http":
        return sock
    from .tls import secure  # most programs need no TLS

    return secure(sock, url.hostname, dict(urllib.parse.parse_qsl(url.query)))


def _upgrade(sock: socket.socket, host: str, token: str, *, may_ask: bool = False) -> None:
    proof = f"Authorization: Bearer {token}\r\n" if token else ""
    sock.sendall(f"GET /v1/lines HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: pawl-lines\r\n{proof}\r\n".encode())
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        if not (byte := sock.recv(1)):
            raise ConnectionError(f"{host} has ended the connection")
        head += byte
    status = head.splitlines()[0].partition(b" ")[2].decode(errors="replace")
    if status.startswith("5"):
        raise ConnectionError(f"{host} answers {status}")
    if may_ask and status.startswith("401") and (nonce := re.search(rb"(?im)^pawl-nonce: *(\w+)", head)):
        raise _TicketNeededError(nonce[1].decode())
    if not status.startswith("101"):
        raise PawlError("no_app", f"{host} answers {status}: check {'PAWL_TOKEN' if status.startswith('401') else 'PAWL_ENGINE'}")
