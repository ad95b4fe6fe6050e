"""A model that follows a script, so that the example runs without a key. It is as unreliable as a real one on a bad day."""

import itertools
import json
import re
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

Json = dict[str, Any]

GREETING = (
    "I am a scripted model, so I know one conversation. Ask me about an order by its number, such as 17. "
    "While I answer, press Stop, reload the page, or kill the server, and see what remains of my words."
)
_requests = itertools.count(1)


def start() -> str:
    """Serves the model on a free port of this machine, and returns its URL."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/v1"


def script(messages: list[Json]) -> tuple[str, list[str], int]:
    """Returns the text of the next message, the tools that it calls, and their order."""
    prompt = next((m["content"] for m in reversed(messages) if m["role"] == "user"), "")
    number, last = re.search(r"\d{1,9}", prompt), messages[-1]
    if not number:
        return GREETING, [], 0
    order = int(number[0])
    if last["role"] == "user":
        return (
            f"Let me look up order {order}, and ask the carrier about its parcel.",
            ["find_order", "track_parcel"],
            order,
        )
    if "damaged" in last["content"]:
        return (
            "The teapot was damaged in transit. I am sorry about that, and would like to refund it in full.",
            ["refund"],
            order,
        )
    if "refunded" in last["content"]:
        return "The $24.00 are on their way back to your card, and should arrive within three working days.", [], order
    return "I have not refunded anything. Tell me if you change your mind.", [], order


def choices(messages: list[Json]) -> Iterator[Json]:
    text, tools, order = script(messages)
    for word in re.findall(r"\S+\s*", text):
        yield {"delta": {"content": word}}
    for n, name in enumerate(tools):
        call = {"id": f"call_{len(messages)}_{n}", "type": "function", "function": {"name": name, "arguments": ""}}
        yield {"delta": {"tool_calls": [{"index": n, **call}]}}
        yield {"delta": {"tool_calls": [{"index": n, "function": {"arguments": json.dumps({"order": order})}}]}}
    yield {"delta": {}, "finish_reason": "tool_calls" if tools else "stop"}


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        messages = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"]
        fate = next(_requests) % 5
        if fate == 2:
            return self.send_error(429)
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.end_headers()
        with suppress(ConnectionError):  # the client has gone
            for n, choice in enumerate(choices(messages)):
                if fate == 3 and n == 7:
                    return  # it dies in mid-sentence
                chunk = {"object": "chat.completion.chunk", "choices": [{"index": 0, **choice}]}
                self.wfile.write(f"data: {json.dumps(chunk)}\n\n".encode())
                time.sleep(0.1)
            self.wfile.write(b"data: [DONE]\n\n")

    def log_message(self, format: str, *args: Any) -> None:
        """Logs nothing."""
