"""Makes an agent of the OpenAI Agents SDK durable: `await DurableRunner(self).run(agent, prompt)`."""

import asyncio
import contextlib
import dataclasses
from collections.abc import AsyncIterator, Collection, Sequence
from typing import Any, cast

import agents
from agents import (
    Agent,
    AgentsException,
    RunConfig,
    RunResult,
    RunResultStreaming,
    RunState,
    TResponseInputItem,
)
from agents.run import AgentRunner, get_default_agent_runner, set_default_agent_runner

from .._calls.actor import Actor
from .._running.backoff import Backoff
from .._running.limit import Limit
from ._actions import DEFAULT_POLICY, AgentActions, in_plain_code
from ._adapter import Adapter, enclosing_step
from ._identity import Identity
from ._openai_callbacks import ORIGINAL, Running, guardrails, hooks, running, session
from ._openai_copies import Copies, with_original_agent
from ._openai_model import DurableProvider, durable_model
from ._options import Preview
from ._steps import Step, setting
from ._versions import warn_if_untested

__all__ = ["DurableRunner"]

warn_if_untested("openai-agents")

_NO_RETRIES = agents.ModelSettings(retry=agents.ModelRetrySettings(max_retries=0))  # also none in the client

_Input = str | list[TResponseInputItem] | RunState[Any]


class DurableRunner:
    """Replaces `Runner`, so that an agent continues after a crash without repeating finished model calls and tools.

    Each model call, tool and callback becomes an action, whose result Pawl records. Create the runner inside the
    method, as `DurableRunner(self)`, or inside the workflow, as `DurableRunner()`. Your agents are not modified: the
    run uses copies that compare equal to them.

    - name: the prefix of the names of the agent's steps.
    - preview: `pawl.preview` in a workflow, or a `Log` in an actor. Clients that follow see the model's text stream.
    - plain_tools: the names of tools and callbacks that run as ordinary code of the method or workflow, and not as
      actions. They can call actors and make their own actions, but run again in each replay.
    - at_most_once: the names of tools that must not be retried (see `AT_MOST_ONCE`). After a crash or a lost response,
      such a tool parks the run until an operator records whether it took effect.
    - model_policy, tool_policy: the retry policies of model calls and of tools.
    - limits: the `Limit`s that each attempt of a model call waits for.
    """

    def __init__(
        self,
        actor: Actor | None = None,
        *,
        name: str = "agent",
        preview: Preview | None = None,
        plain_tools: Collection[str] = (),
        at_most_once: Collection[str] = (),
        model_policy: Backoff = DEFAULT_POLICY,
        tool_policy: Backoff = DEFAULT_POLICY,
        limits: Sequence[Limit] = (),
    ) -> None:
        self._adapter = Adapter(
            actor, name, preview, plain_tools, model_policy, tool_policy, limits, (), (AgentsException,), at_most_once
        )
        self._copies = Copies(plain_tools, self._adapter.tool_names)

    async def run(
        self, agent: Agent[Any], input: _Input, *, run_config: RunConfig | dict[str, Any] | None = None, **options: Any
    ) -> RunResult:
        """Runs the agent durably, with the options of `Runner.run`. After a cancellation it raises `Stopped`."""
        return await _Run(self, None, agent, input, run_config=run_config, **options).result()

    def run_streamed(self, agent: Agent[Any], input: _Input, **options: Any) -> RunResultStreaming:
        """The durable form of `Runner.run_streamed`. Read its events to the end.

        The events of each model response arrive only once that response is recorded. For live text, use `preview`.
        """
        return _Run(self, None, agent, input, **options).streamed()

    async def load_state(self, agent: Agent[Any], state: str, **options: Any) -> RunState[Any]:
        """Replaces `RunState.from_string`: loads a run to continue after an approval, with durable tools."""
        return await RunState.from_string(self._copies.agent(agent), state, **options)


class _Run:
    """Gives the framework durable copies of the arguments of a run."""

    def __init__(
        self, runner: DurableRunner, parent: Step | None, agent: Agent[Any], input: _Input, /, **options: Any
    ) -> None:
        if isinstance(input, RunState) and not parent and not hasattr(input._current_agent, ORIGINAL):
            raise TypeError("the tools of this RunState would not be durable: load it with this runner's load_state")
        given = options.get("run_config")
        config = given if isinstance(given, RunConfig) else RunConfig(**given or {})
        self._own_provider = config.model_provider if given is None else None
        prompt = repr([agent.name, None if isinstance(input, RunState) else input])
        first = input._original_input if isinstance(input, RunState) else input
        identity = Identity(
            agent.name, options.get("context"), repr(first), f"{agent.name}: {first}", first is not input
        )
        adapter = runner._adapter
        actions = AgentActions.inside(adapter, parent, prompt) if parent else adapter.begin(prompt, identity)
        try:
            self._arguments = (runner._copies.nested if actions.parent else runner._copies).agent(agent), input
            options.update(run_config=_durable(config, actions), hooks=hooks(options.get("hooks")))
            if options.get("session") is not None:
                options["session"] = session(options["session"], actions)
        except TypeError:
            actions.end()
            raise
        self._options = options
        retries = not actions.parent or isinstance(config.model_provider, DurableProvider)
        self._running = Running(actions, runner, retries, getattr(options.get("context"), "usage", None))

    async def result(self) -> RunResult:
        actions = self._running.actions
        try:
            with setting(running, self._running), setting(in_plain_code, actions):
                result = await _NestedRuns.install().run(*self._arguments, **self._options)
        except agents.AgentsException as e:  # the framework wraps the exceptions of tools
            if stop := actions.stop:
                if e.run_data:
                    stop.messages = agents.ItemHelpers.input_to_new_input_list(e.run_data.input)
                    stop.messages += [item.to_input_item() for item in e.run_data.new_items]
                raise stop from e
            raise actions.fault or e
        finally:
            await self._end()
        if actions.fault:
            raise actions.fault
        if (stop := actions.stop) and not result.interruptions:  # else the wait for the approval reports it
            stop.messages = result.to_input_list()
            raise stop
        return with_original_agent(result)

    def streamed(self) -> RunResultStreaming:
        actions = self._running.actions
        with setting(running, self._running), setting(in_plain_code, actions):
            result = _NestedRuns.install().run_streamed(*self._arguments, **self._options)
        events = result.stream_events

        async def stream_events() -> AsyncIterator[agents.StreamEvent]:
            try:
                async with contextlib.aclosing(cast(Any, events())) as stream:
                    async for event in stream:
                        yield event
            finally:
                await self._end()
            if actions.run.over:  # the framework hides the end of the attempt
                raise asyncio.CancelledError
            if actions.fault:
                raise actions.fault

        vars(result)["stream_events"] = stream_events
        return with_original_agent(result)

    async def _end(self) -> None:
        self._running.actions.end()
        if self._own_provider:
            await self._own_provider.aclose()


def _durable(config: RunConfig, actions: AgentActions) -> RunConfig:
    if isinstance(config.model_provider, DurableProvider):  # an agent that serves as a tool has inherited it
        return config
    settings = config.model_settings.resolve(_NO_RETRIES) if config.model_settings else _NO_RETRIES
    return dataclasses.replace(
        config,
        model=durable_model(config.model),
        model_provider=DurableProvider(config.model_provider),
        model_settings=config.model_settings if actions.parent else settings,
        input_guardrails=guardrails(config.input_guardrails),
        output_guardrails=guardrails(config.output_guardrails),
    )


class _NestedRuns(AgentRunner):
    """The runner behind `Runner`. It makes a run durable that begins inside a step, and passes on all others."""

    def __init__(self, inner: AgentRunner) -> None:
        self._inner = inner

    @classmethod
    def install(cls) -> AgentRunner:
        """Returns the runner that this class has replaced."""
        if not isinstance(runner := get_default_agent_runner(), _NestedRuns):
            set_default_agent_runner(runner := cls(runner))
        return runner._inner

    def _nested(self, agent: Agent[Any], input: _Input, options: dict[str, Any]) -> _Run | None:
        if (outer := running.get(None)) and (step := enclosing_step()):
            return _Run(outer.runner, step, agent, input, **options)
        return None

    async def run(self, starting_agent: Agent[Any], input: _Input, **options: Any) -> RunResult:
        nested = self._nested(starting_agent, input, options)
        return await (nested.result() if nested else self._inner.run(starting_agent, input, **options))

    def run_streamed(self, starting_agent: Agent[Any], input: _Input, **options: Any) -> RunResultStreaming:
        nested = self._nested(starting_agent, input, options)
        return nested.streamed() if nested else self._inner.run_streamed(starting_agent, input, **options)

    def run_sync(self, starting_agent: Agent[Any], input: _Input, **options: Any) -> RunResult:
        nested = self._nested(starting_agent, input, options)
        return asyncio.run(nested.result()) if nested else self._inner.run_sync(starting_agent, input, **options)
