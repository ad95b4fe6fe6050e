"""TLS for a connection that one thread reads while others write, which a plain SSLSocket does not permit."""

import selectors
import socket
import ssl
import threading
from collections.abc import Callable
from typing import Any, TypeVar

T = TypeVar("T")


class _Shared(ssl.SSLSocket):
    """Uses OpenSSL in one thread at a time, and waits for the network outside of that lock."""

    def share(self) -> None:
        self._lock, self._patience = threading.Lock(), self.gettimeout()
        self.setblocking(False)

    def _when_ready(self, operation: Callable[..., T], argument: Any) -> T:
        while True:
            try:
                with self._lock:
                    return operation(argument)
            except (ssl.SSLWantReadError, ssl.SSLWantWriteError) as want:
                with selectors.DefaultSelector() as selector:
                    selector.register(self, selectors.EVENT_READ if isinstance(want, ssl.SSLWantReadError) else selectors.EVENT_WRITE)
                    if not selector.select(self._patience):
                        raise TimeoutError("the server is silent") from None

    def recv(self, buflen: int = 1024, flags: int = 0) -> bytes:
        return self._when_ready(super().recv, buflen)

    def send(self, data: Any, flags: int = 0) -> int:
        return self._when_ready(super().send, data)

    def shutdown(self, how: int) -> None:
        socket.socket.shutdown(self, how)  # that of SSLSocket would continue without TLS


def secure(sock: socket.socket, host: str | None, files: dict[str, str]) -> socket.socket:
    with sock:
        context = ssl.create_default_context(cafile=files.get("ca"))
        context.sslsocket_class = _Shared
        if "cert" in files:
            context.load_cert_chain(files["cert"], files.get("key"))
        shared = context.wrap_socket(sock, server_hostname=host)
    assert isinstance(shared, _Shared)
    shared.share()
    return shared
