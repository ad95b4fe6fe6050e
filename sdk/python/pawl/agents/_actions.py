"""Runs the model calls and the tools of an agent as actions. The adapters share this part."""

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Collection, Sequence
from contextvars import ContextVar
from typing import Any

from .._calls.actor import Actor
from .._calls.flow import act
from .._running.backoff import Backoff
from .._running.context import cancelled, context
from .._running.limit import Limit
from .._running.log import Log
from .._running.misuse import misuse
from .._values.network import of_network
from .._wire.errors import Failure, PawlError, Retry, meaning_of, outcome_unknown, set_doubt
from ._errors import Raised

DEFAULT_POLICY = Backoff(attempts=8, first="500ms")
STOPPED_TOOL = "The user stopped the turn before this tool had finished. It may or may not have taken effect."
NO_FINISH_REASON = "the model's stream has ended without a finish reason"

Show = Callable[[str], None]

_tool_key = ContextVar("pawl tool key", default="")


def tool_key() -> str:
    """Returns the idempotency key of the running tool call. The key is the same in every try, also after a crash."""
    if key := _tool_key.get():
        return key
    raise misuse("not_in_method", "tool_key works only in a tool of a durable agent that is not among its plain_tools")


class Stopped(PawlError):
    """A cancel has stopped the agent. The code is `canceled`.

    `messages` is the history so far in the framework's format: the prompt, a result for every tool call, and the text
    that the model had streamed. A later run can continue from it. `text` is that streamed text alone.
    """

    code = "canceled"

    def __init__(self, reason: str, text: str = "") -> None:
        super().__init__("canceled", reason)
        self.text = text
        self.messages: list[Any] = []


class AgentActions:
    """Names and runs the actions of one agent in one attempt of a method. Their results must be plain JSON."""

    def __init__(
        self,
        actor: Actor | None,
        name: str,
        preview: Log[Any] | None,
        plain_tools: Collection[str],
        model_policy: Backoff,
        tool_policy: Backoff,
        limits: Sequence[Limit],
    ) -> None:
        run = context.get().run
        if not (isinstance(actor, Actor) or (actor is None and run and run.is_workflow)):
            raise TypeError(
                "the first argument must be the actor whose method runs the agent: pass self. Only a workflow needs none"
            )
        if isinstance(plain_tools, str):
            raise TypeError(f"plain_tools must be a list of names: write plain_tools=[{plain_tools!r}]")
        self._actor, self._name, self._preview, self._limits = actor, name, preview, limits
        self._model_policy, self._tool_policy = model_policy, tool_policy
        self._model_calls = 0
        self._model_is_busy = False
        self._tool_calls = Counter[str]()
        self.plain_tools = plain_tools
        self.streams = preview is not None
        self.stop: Stopped | None = None  # once a cancel has reached an action
        self.fault: PawlError | None = None  # any other error of Pawl, which a framework may have shown to the model

    async def call_model(self, request: Callable[[Show], Awaitable[Any]]) -> Any:
        """Returns the model's answer, or raises Stopped. The request passes streamed text to its argument."""

        async def one_try(_key: str) -> Any:
            pieces: list[str] = []

            def show(text: str) -> None:
                pieces.append(text)
                if self._preview is not None:
                    self._preview.preview(text)

            try:
                return {"answer": await request(show)}
            except asyncio.CancelledError:
                if not cancelled():
                    raise
                return {"stopped": "".join(pieces)}  # it is recorded after a cancel, and dropped after a time-out

        if self.fault:
            raise self.fault
        if self._model_is_busy:
            raise misuse("bad_method", "two runs share one adapter at the same time: give each its own, with a name")
        self._model_calls += 1
        self._model_is_busy = True
        try:
            result = await self._act(f"model {self._model_calls}", one_try, self._model_policy, *self._limits)
        finally:
            self._model_is_busy = False
        if "stopped" in result:
            self.stop = Stopped("the agent was stopped while the model was answering", result["stopped"])
            raise self.stop
        return result["answer"]

    async def call_tool(self, tool: str, call_id: str, code: Callable[[], Awaitable[Any]]) -> Any:
        """Returns the result of a tool, or raises Stopped."""

        async def one_try(key: str) -> Any:
            token = _tool_key.set(key)
            try:
                return await code()
            finally:
                _tool_key.reset(token)

        name = f"tool {self._model_calls} {tool} {call_id}"
        self._tool_calls[name] += 1
        if (count := self._tool_calls[name]) > 1:  # some servers give all calls the same id
            name += f" {count}"
        return await self._act(name, one_try, self._tool_policy)

    async def _act(self, name: str, code: Callable[[str], Awaitable[Any]], policy: Backoff, *limits: Limit) -> Any:
        original: Exception | None = None

        async def recording_errors(key: str) -> Any:
            nonlocal original
            try:
                return await code(key)
            except Exception as e:
                if isinstance(meaning_of(e), (Failure, Retry)) or of_network(e) or policy.selects(e):
                    raise
                original = e
                raise Raised(e) from e

        try:
            if self._actor is None:
                return await act(f"{self._name}/{name}", recording_errors, policy, *limits)
            return await act(self._actor, f"{self._name}/{name}", recording_errors, policy, *limits)
        except Raised as recorded:
            error = original or recorded.rebuilt()
            set_doubt(error, outcome_unknown(recorded))
        except PawlError as e:
            if e.code != "canceled":
                self.fault = e
                raise
            error = self.stop = Stopped(str(e))
        raise error
