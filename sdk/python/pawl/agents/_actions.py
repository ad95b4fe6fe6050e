"""Runs the model calls, the tools and the callbacks of an agent as actions. The adapters share this part."""

import asyncio
import contextlib
import zlib
from collections.abc import Awaitable, Callable, Sequence
from contextvars import ContextVar
from typing import Any, NamedTuple

from .._calls.declaration import AT_MOST_ONCE, Hint
from .._calls.doubt import note_tested
from .._calls.flow import Option, act, act_on
from .._running.backoff import Backoff, merged
from .._running.context import cancelled, context, within
from .._running.default_policy import Default
from .._running.endings import STANDS_FOR, describe, kind_of
from .._running.limit import Limit
from .._running.log import Log
from .._running.misuse import misuse
from .._running.placeholder import Placeholder, needs_result
from .._running.run import Run
from .._values import stored_texts
from .._values.network import of_network
from .._wire.errors import (
    DOUBT,
    KEY_IN_DOUBT,
    UNDECLARED,
    InDoubt,
    NotDone,
    PawlError,
    PawlException,
    Retry,
    is_in_doubt,
    meaning_of,
    set_doubt,
)
from .._wire.messages import Message
from .._wire.sources import STEPS, steps_of
from ._errors import Raised, Stopped, error_in, form_of
from ._identity import Identity, text_of_arguments
from ._journal import Code, End, Journal
from ._lanes import Lane, Namesakes
from ._options import Options
from ._steps import Callback, Shared, Step, running_step

DEFAULT_POLICY = Backoff(first="500ms")
STOPPED_TOOL = "The user stopped the turn before this tool had finished. It may or may not have taken effect."
NO_FINISH_REASON = "the model's stream has ended without a finish reason"
_MARKS = DOUBT, KEY_IN_DOUBT, STEPS, UNDECLARED  # pass from the recorded Failure of a step to its exception

Show = Callable[[str], None]
Work = Callable[[], Awaitable[Any]]

in_plain_code = ContextVar["AgentActions | None"]("pawl plain tool", default=None)


def digest_of(prompt: str) -> int:
    return zlib.crc32(prompt.encode(errors="replace"))


def _policy_of_step(policy: Backoff, is_model: bool) -> Backoff:
    """A model may think for minutes, so it gets Pawl's default timeout, and not one that is meant for the
    application's other partners.
    """
    return merged(policy, Default.policy, inherits_time_limits=not is_model)


class _CallInDoubt(NamedTuple):
    turn: int  # counts the answers of the model
    key: str
    call: tuple[str, str]  # the tool and its arguments
    steps: list[str]  # from which its error comes


async def _marking(result: Awaitable[Any], marks: Message) -> Any:
    """Adds attributes to the exception of a step."""
    try:
        return await result
    except Exception as e:
        vars(e).update(marks)
        raise


class AgentActions:
    """Names and runs the steps of one run of an agent. The steps of a nested run go to the journal of its parent."""

    def __init__(
        self,
        adapter: Options,
        run: Run,
        lane: Lane,
        scope: Namesakes | Step,
        prompt: str,
        identity: Identity | None = None,
    ) -> None:
        self.adapter, self.run, self.lane, self._scope, self._prompt = adapter, run, lane, scope, digest_of(prompt)
        self._owned_lane, lane.is_free = lane if lane.is_free else None, False
        self._input = identity.as_input() if identity and run.replay else None  # until the run has found its lane
        self._finding_lane = asyncio.Lock()
        self._in_doubt: list[_CallInDoubt] = []
        self._around = running_step()
        self._inherits = False  # Pawl 0.4 recorded the last answer, and may have started its tools
        self.parent = scope if isinstance(scope, Step) else None
        self.plain_tools = () if self.parent else adapter.plain_tools
        self.streams = adapter.preview is not None and not self.parent
        self.stop: Stopped | None = None  # once a cancellation has reached an action
        self.fault: PawlError | None = None  # any other error of Pawl, which a framework may have shown to the model

    @classmethod
    def inside(cls, adapter: Options, step: Step, prompt: str) -> AgentActions:
        """Begins a run inside a step. No order is recorded there, so the run finds its records by its prompt."""
        digest = digest_of(prompt)
        step.runs[digest] += 1
        return cls(adapter, step.owner.run, Lane(f"{step.path}/{digest:x} {step.runs[digest]}"), step, prompt)

    def end(self) -> None:
        if self._owned_lane and isinstance(self._scope, Namesakes):
            self._owned_lane.is_free, self._owned_lane = True, None
            self._scope.end()

    async def _find_lane(self) -> None:
        """Precedes each step. A workflow finds the lane of a run by its agent and its prompt."""
        async with self._finding_lane:
            if not self._input or not isinstance(self._scope, Namesakes):
                return
            found = (await self.run.request({"op": "agent_run", "name": self.adapter.name, "input": self._input}))[
                "value"
            ]
            self._input = None
            if "lane" in found:
                self.lane = Lane(self.adapter.name, found["lane"])
                self.lane.is_free = False
            elif not self._scope.unlisted.assign(found.get("prompts", {})):
                subject = f'one of the runs of agents with the name "{self.adapter.name}"'
                advice = "put the added run under patched"
                cause = stored_texts.answers_of_another_agent(self.adapter.name)
                self.run.complain("bad_method", f"{subject} received the answers of another: {advice}", cause=cause)

    async def call_model(self, request: Callable[[Show], Awaitable[Any]]) -> Any:
        """Returns the model's answer as JSON, or raises Stopped. The request passes streamed text to its argument."""

        async def one_try() -> Any:
            pieces: list[str] = []

            def show(text: str) -> None:
                pieces.append(text)
                if self.streams and (to := self.adapter.preview) is not None:
                    (to.preview if isinstance(to, Log) else to)(text)

            try:
                return {"answer": await request(show), "prompt": self._prompt}
            except asyncio.CancelledError:
                if self.parent or not cancelled():
                    raise
                return {"stopped": "".join(pieces)}  # it is recorded after a cancellation, and dropped after a timeout

        if (inner := running_step()) and inner is not self._around and context.get().action:
            return await self.inside(self.adapter, inner, "").call_model(request)  # a tool uses the model of its run
        if context.get().action and not self.parent:  # an action of the application does
            return await request(lambda _: None)
        if self.fault:
            raise self.fault
        await self._find_lane()
        self.lane.model_calls += 1
        name, step = f"model {self.lane.model_calls}", Step(one_try, Shared())
        try:
            result = await self._perform(name, step, self.adapter.model_policy, *self.adapter.limits, hint=Hint.READ)
        except (PawlException, InDoubt) as e:
            if e.code or self.parent:
                raise
            raise await self._with_class(name, e, step.error)
        if "stopped" in result:
            self.stop = Stopped("the agent was stopped while the model was answering", result["stopped"])
            raise self.stop
        self._inherits = "prompt" not in result
        if isinstance(self._scope, Namesakes):
            self._scope.answered(self._inherits or result["prompt"] == self._prompt)
        return result["answer"]

    async def _with_class(self, name: str, given_up: Exception, last: Exception | None) -> Exception:
        """Returns an error with the class of the last attempt's.

        The engine keeps only the text, so a step has the rest.
        """

        async def record(_key: str) -> None:
            cause = last.__cause__ if isinstance(last, Retry) else last
            raise Raised(given_up, {"raised": form_of(cause)} if isinstance(cause, Exception) else {})

        try:
            await self._act(f"{name} error", record, Hint.READ)
        except Raised as recorded:
            if form := recorded.step_end().get("raised"):
                set_doubt(error := error_in(form), is_in_doubt(given_up))
                vars(error)[STEPS] = steps_of(given_up)
                return error
        except InDoubt:  # a crash has cut the step off
            pass
        return given_up

    async def call_tool(self, tool: str, call_id: str, arguments: object, step: Step) -> Any:
        """Returns the result of a tool, or raises Stopped. If the model repeats a call that is in doubt, the key stays."""
        step.at_most_once = self._is_at_most_once(tool)
        if step.at_most_once and self.parent:
            advice = "put the tool around it in plain_tools, and give the sub-agent an adapter with at_most_once"
            self.fault = misuse("bad_method", f"the tool {tool} of a sub-agent is no action of its own: {advice}")
            raise self.fault
        is_retried = not (step.at_most_once or self.parent)
        if is_retried and (refusal := self.adapter.tool_names.refusal(self.adapter.at_most_once, tool)):
            self.fault = refusal
            raise refusal
        await self._find_lane()
        turn, call = self.lane.model_calls, (tool, text_of_arguments(arguments))
        name = self.lane.counted(f"tool {turn} {tool} {call_id}")  # some servers give all calls the same id
        if earlier := min((x for x in self._in_doubt if x.call == call and x.turn < turn), default=None):
            self._in_doubt.remove(earlier)
            step.open_key = earlier.key
            note_tested(earlier.steps)
        try:
            return await self._perform(name, step, self.adapter.tool_policy, hint=Hint.TOOL)
        except Exception as e:
            if earlier or KEY_IN_DOUBT in vars(e):
                self._in_doubt.append(_CallInDoubt(turn, step.key or vars(e)[KEY_IN_DOUBT], call, steps_of(e)))
            raise

    def _is_at_most_once(self, tool: str) -> bool:
        return tool in self.adapter.at_most_once or bool(self.parent and self.parent.owner._is_at_most_once(tool))

    async def call_store(self, name: str, code: Work) -> Any:
        """Reads or writes the history, also after a cancellation. The result is JSON."""
        await self._find_lane()
        return await self._perform(self.lane.counted(name), Step(code, Shared()), DEFAULT_POLICY, hint=Hint.CALLBACK)

    async def call_back(
        self, name: str, call_id: str | None, function: object, code: Work, shared: Shared, arguments: Sequence[Any]
    ) -> Any:
        """Returns the result of a callback, which `code` calls. A cancellation does not stop a callback."""
        if name in self.plain_tools or running_step() is not self._around:
            return await code()
        own = getattr(function, "__self__", None), getattr(function, "__func__", function)
        shared = shared._replace(objects=[*shared.objects, *own])
        await self._find_lane()
        counted = self.lane.counted(f"callback {name} {call_id}" if call_id else f"callback {name}")
        return await self._perform(counted, Callback(name, code, shared, arguments), DEFAULT_POLICY, hint=Hint.CALLBACK)

    async def _perform(self, name: str, step: Step, policy: Backoff, *limits: Limit, hint: Hint | None = None) -> Any:
        is_model = hint is Hint.READ
        policy = _policy_of_step(policy, is_model)

        async def nested() -> End:
            end = await step.record(objects, lambda _: False)
            if not step.error:
                return end
            if isinstance(meant := meaning_of(step.error), NotDone):  # it says nothing of the step around this one
                step.error = Retry(meant, meant.after)
                end |= {"raised": form_of(step.error)}
            described = self._describe(step.error, step, policy)
            if step.took_key and described["kind"] not in ("refusal", "signal"):
                return end | {"temporary": True, "open key": step.key}
            is_temporary = described["kind"] in ("network", "retry") or "selected" in described
            is_temporary |= described["kind"] == "unknown" and bool(policy.members.get("patient"))
            return end | {"temporary": True} if is_temporary else end

        async def outermost() -> End:
            end = await step.record(objects, lambda e: isinstance(meaning_of(e), (PawlException, Retry)))
            if step.error and "raised" in end:
                raised = Raised(step.error, end)
                vars(raised)[STANDS_FOR] = step.error, self._describe(step.error, step, policy) | {"text": str(raised)}
                raise raised
            return end

        async def part(suffix: str, code: Code) -> Any:
            with within(context.get()._replace(cleans_up=True)) if hint is Hint.CALLBACK else contextlib.nullcontext():
                return await self._act(
                    name + suffix, code, policy, *limits, hint, AT_MOST_ONCE if step.at_most_once else None
                )

        with self._scope.memory.tracking(step.shared.objects) as objects:
            if self.parent:
                step.place(self, self.parent, self.parent.journal, f"{self.lane.name}/{name}")
                end = await step.journal.nested(step.path, nested)
                marks: Message = {KEY_IN_DOUBT: end["open key"]} if "open key" in end else {}
                return await _marking(step.result(end, objects), marks)
            is_callback = isinstance(step, Callback)
            may_leave, shares_key = is_callback and not self.run.is_workflow, self._inherits and not is_callback
            step.place(self, None, Journal(may_leave, shares_key, step.at_most_once), "")
            try:
                end, marks = await step.journal.perform(part, outermost, "model" if is_model else "agent"), {}
            except Raised as recorded:
                end = recorded.step_end()
                marks = {name: mark for name, mark in vars(recorded).items() if name in _MARKS}
            return await _marking(step.result(end, objects), marks)

    def _describe(self, e: Exception, step: Step, policy: Backoff) -> Message:
        kind = "signal" if isinstance(e, self.adapter.signals) else kind_of(meaning_of(e))
        if step.at_most_once and of_network(e):  # Pydantic AI turns the timeout of a tool into a signal
            kind = "network"
        key_unread = not (step.journal.key_was_read or step.at_most_once)
        facts = {"key_unread": key_unread, "framework": isinstance(e, self.adapter.own_errors)}
        return describe(e, policy) | facts | {"kind": kind}

    async def _act(self, name: str, code: Code, *options: Option) -> Any:
        name, actor = f"{self.lane.name}/{name}", self.adapter.actor

        async def in_lane(_: int, key: str) -> Any:
            return await code(key)

        try:
            if self.run.replay:  # the lanes of a workflow share their names
                record = await act_on(name, in_lane, self.lane.number, *options)
                is_dry = "dry" in self.run.message or "rehearsal" in self.run.message
                if is_dry and (record is None or type(record) is Placeholder):  # no framework can continue with either
                    needs_result(self.run)
                return record
            return await (act(name, code, *options) if actor is None else act(actor, name, code, *options))
        except PawlError as e:
            if e.code == "canceled":
                self.stop = Stopped(str(e))
                raise self.stop from None
            if e.code == "read_only":
                e.args = (f"{e}, or name the tool or the callback in plain_tools",)
            self.fault = e
            raise
