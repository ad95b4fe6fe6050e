"""The web console, as an ASGI application."""

import base64
import inspect
from collections.abc import Awaitable, Callable, MutableMapping
from dataclasses import dataclass
from typing import Any, Literal
from urllib.parse import quote

from .._calls.process import link

_Fields = MutableMapping[str, Any]
_Receive = Callable[[], Awaitable[_Fields]]
_Send = Callable[[_Fields], Awaitable[None]]

_BODY_LIMIT = 8 << 20
_OWN_HEADERS = (b"cookie", b"authorization")  # of the application's login


@dataclass(frozen=True)
class ConsoleUser:
    """A logged-in user of the web console. The audit trail records `name` with each command that the user gives.

    The role "operator" may do everything, and "viewer" may only read. "monitor" may read everything except inputs,
    results and state.
    """

    name: str
    role: Literal["operator", "viewer", "monitor"]


def web_console(
    identify: Callable[[_Fields], ConsoleUser | Awaitable[ConsoleUser | None] | None],
) -> Callable[[_Fields, _Receive, _Send], Awaitable[None]]:
    """Returns Pawl's web console as an ASGI application, behind your own login.

    Mount it with `app.mount("/pawl", web_console(identify))`.

    `identify` is your function, plain or async. It receives the ASGI scope of each request, and returns a
    `ConsoleUser`. If it returns None, the response is 403.
    """

    async def application(scope: _Fields, receive: _Receive, send: _Send) -> None:
        if scope["type"] != "http":
            return
        found = identify(scope)
        user = await found if inspect.isawaitable(found) else found
        body = await _body(receive) if user else b""
        answer: _Fields = (
            {"status": 413, "headers": {}, "body": ""} if body is None else await _relay(scope, user, body)
        )
        headers = [(name.encode(), value.encode()) for name, value in answer["headers"].items()]
        await send({"type": "http.response.start", "status": answer["status"], "headers": headers})
        await send({"type": "http.response.body", "body": base64.b64decode(answer["body"])})

    return application


async def _body(receive: _Receive) -> bytes | None:
    """Returns None for a body that is too large, or whose sender has gone."""
    body = bytearray()
    while len(body) <= _BODY_LIMIT and (part := await receive())["type"] == "http.request":
        body += part.get("body", b"")
        if not part.get("more_body"):
            return bytes(body)
    return None


async def _relay(scope: _Fields, user: ConsoleUser | None, body: bytes) -> _Fields:
    path: bytes = scope.get("raw_path") or quote(scope["path"]).encode()
    request = {
        "method": scope["method"],
        "url": (path.partition(b"?")[0] + b"?" + scope["query_string"]).decode("latin-1"),
        "prefix": scope.get("root_path", ""),
        "headers": {
            name.decode("latin-1"): value.decode("latin-1")
            for name, value in scope["headers"]
            if name not in _OWN_HEADERS
        },
        "body": base64.b64encode(body).decode(),
    }
    if user:
        request |= {"name": user.name, "role": user.role}
    answer: _Fields = (await link().request({"op": "console", "value": request}))["value"]
    return answer
