"""The recorded answers that the engine sends ahead of a replay. The engine checks each answer that the code takes."""

from collections import deque
from collections.abc import Iterable

from .._wire.marks import restored
from .._wire.messages import Message

_WAITING = ("act", "acted", "call", "wait")  # the engine answers any other request first


class Ahead:
    def __init__(self) -> None:
        self.answers: deque[Message] = deque()
        self.open: dict[int, Message] = {}  # the unanswered requests of the run, in order

    def next_request(self, *new: Message) -> Message | None:
        """Returns the open or new request to which the next answer belongs."""
        return _request_for(self.answers[0], (*self.open.values(), *new)) if self.answers else None

    def take(self, request: Message) -> Message:
        """Removes the next answer, and returns it as the `done` of its request."""
        done = self.answers.popleft()
        done["op"], done["n"] = "done", request["n"]
        if "any" in request:
            done["first"] = request["any"].index(done["name"])
        return restored(done) if "marks" in done else done


def _request_for(answer: Message, requests: Iterable[Message]) -> Message | None:
    fitting: list[Message] = []
    for request in requests:
        fits = request["op"] == answer["op"] and _has_name(request, answer["name"])
        if request["op"] not in _WAITING:
            return request if fits else None
        if fits:
            fitting.append(request)
    older: int = answer.get("of", 0)
    return fitting[older] if older < len(fitting) else None


def _has_name(request: Message, name: str) -> bool:
    if request["op"] == "wait":
        return request.get("all") == [name] or name in request.get("any", ())
    return name == (request.get("name") or f"{'/'.join(request['to'])}.{request['method']}")
