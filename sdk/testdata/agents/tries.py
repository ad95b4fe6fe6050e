"""The tries of tools and models: python tries.py."""

import asyncio
import contextlib
import os
import re
import subprocess
import tempfile
import threading
import time
import unittest
from collections.abc import Awaitable, Callable
from datetime import timedelta
from typing import Any

import agents
import pawl
import pydantic_ai
from pawl.agents.openai_agents import DurableRunner
from pawl.agents.pydantic_ai import Durable
from pawl.testing import explore
from scripted_model import PATIENCE, Reply, Server, Status, environment

server = Server()
os.environ |= environment(server)
agents.set_default_openai_api("chat_completions")
pawl.default_policy(pawl.backoff(timeout="1m"))  # a tool that is at most once needs a timeout

LATENCY = 0.5  # seconds for a post


class PydanticAI(unittest.TestCase):
    async def ask(self, tool: Any, model: str = "a", timeout: float | None = None, **options: Any) -> str:
        agent = pydantic_ai.Agent(f"openai-chat:{model}", tools=[pydantic_ai.Tool(tool, timeout=timeout)])
        return (await agent.run("Post it.", capabilities=[Durable(**options)])).output

    async def ask_with_later_tool(self, **options: Any) -> str:
        hidden = pydantic_ai.Tool(self.post, name="later", prepare=lambda _ctx, _tool: None)
        agent = pydantic_ai.Agent("openai-chat:a", tools=[hidden, self.post])
        return (await agent.run("Post it.", capabilities=[Durable(**options)])).output

    async def ask_with_open_tools(self, **options: Any) -> str:
        """The tool `later` exists only after a post."""

        def toolset(_ctx: pydantic_ai.RunContext[Any]) -> Any:
            return pydantic_ai.FunctionToolset([pydantic_ai.Tool(self.post, name="later")] if self.posts else [])

        agent = pydantic_ai.Agent("openai-chat:a", tools=[self.post], toolsets=[toolset])
        return (await agent.run("Post it.", capabilities=[Durable(**options)])).output

    async def ask_with_context(self, tool: Any, context: Any) -> str:
        agent = pydantic_ai.Agent("openai-chat:a", tools=[tool], deps_type=dict)
        return (await agent.run("Post it.", deps=context, capabilities=[Durable()])).output

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.callback(pawl.close)
        self.posts: list[int] = []
        self.errors: list[Exception] = []  # of the next tries
        server.play(Reply("", "post"), Reply("done"))

    def post(self, order: int) -> str:
        self.posts.append(order)
        if self.errors:
            raise self.errors.pop(0)
        time.sleep(LATENCY)
        return "posted"

    def workflow(self, code: Callable[[], Awaitable[str]]) -> Any:
        @pawl.workflow(name="flow")
        async def flow() -> str:
            return await code()

        return flow

    def deploy(self, code: Callable[[], Awaitable[str]], version: str = "v1") -> pawl.Invocation[str]:
        pawl.close()
        pawl.connect(f"local:{self.data}?durability=process", version=version)
        pawl.serve(flow := self.workflow(code))
        return pawl.start(flow.ref("a"))

    def command(self, *words: str) -> str:
        return subprocess.check_output([os.environ["PAWL_BIN"], *words, "--engine", self.data], text=True)

    def assert_parks(self, run: pawl.Invocation[str]) -> str:
        with self.assertRaises(pawl.PawlError) as raised:
            run.result()
        self.assertEqual(raised.exception.code, "parked")
        return str(raised.exception)

    def test_a_blocking_tool_that_is_late_runs_once(self) -> None:
        run = self.deploy(lambda: self.ask(self.post, tool_policy=pawl.backoff(timeout=LATENCY / 2, attempts=2)))
        self.assertEqual((run.result(), self.posts), ("done", [17]))

    def test_each_try_gets_its_own_arguments(self) -> None:
        def pay(cents: list[int]) -> str:
            cents[0] -= 30
            return self.post(cents[0])

        self.errors = [ConnectionError(), ConnectionError()]
        server.play(Reply("", 'pay={"cents":[1000]}'), Reply("done"))
        self.deploy(lambda: self.ask(pay, tool_policy=pawl.backoff(first="1ms"))).result()
        self.assertEqual(self.posts, [970] * 3)

    def test_an_unconfirmed_tool_waits_for_a_settlement(self) -> None:
        self.errors = [pawl.NotDone("429"), ConnectionError()]
        self.assert_parks(run := self.deploy(lambda: self.ask(self.post, at_most_once=["post"])))
        step, seen = re.findall(r"settle flow/a (.+) --seen (\w+)", self.command("runs", "settle", "flow/a"))[0]
        self.command("runs", "settle", "flow/a", step.strip("'\""), "--seen", seen, "--value", '"found"')
        self.assertEqual((run.result(), self.posts), ("done", [17, 17]))
        self.assertEqual(server.requests[-1]["messages"][-1]["content"], "found")

    def test_a_misspelt_tool_is_refused(self) -> None:
        run = self.deploy(lambda: self.ask(self.post, at_most_once=["publish"]))
        self.assertIn("names the tool publish", self.assert_parks(run))
        self.assertEqual(self.posts, [])

    def test_a_misspelt_tool_is_refused_although_tools_may_come_later(self) -> None:
        run = self.deploy(lambda: self.ask_with_open_tools(at_most_once=["psot"]))
        self.assertIn("names the tool psot", self.assert_parks(run))
        self.assertEqual(self.posts, [])

    def test_a_hidden_tool_is_known(self) -> None:
        run = self.deploy(lambda: self.ask_with_later_tool(at_most_once=["later"]))
        self.assertEqual((run.result(), self.posts), ("done", [17]))

    def test_a_tool_may_come_later(self) -> None:
        server.play(Reply("", "post"), Reply("", "later"), Reply("done"))
        run = self.deploy(lambda: self.ask_with_open_tools(at_most_once=["later"]))
        self.assertEqual((run.result(), self.posts), ("done", [17, 17]))

    def test_a_change_that_a_replay_would_lack_stops_the_run(self) -> None:
        async def ask() -> str:
            context: dict[str, object] = {}

            def post(order: int) -> str:
                context.update(is_posted=True, lock=threading.Lock())
                return self.post(order)

            return await self.ask_with_context(post, context)

        self.assertIn("a replay lacks", self.assert_parks(self.deploy(ask)))
        self.command("runs", "resume", "flow/a", "--accept", "recorded", "--yes")
        self.assertEqual((pawl.start(self.workflow(ask).ref("a")).result(), self.posts), ("done", [17]))

    def test_the_time_out_of_the_framework_is_no_answer(self) -> None:
        async def post(order: int) -> None:
            await asyncio.sleep(PATIENCE)

        self.assert_parks(self.deploy(lambda: self.ask(post, timeout=0.01, at_most_once=["post"])))
        self.assertEqual(len(server.requests), 1)

    def test_a_tool_with_a_sub_agent_is_one_action(self) -> None:
        async def post(order: int) -> str:
            return await self.ask(self.post, name="writer")

        server.play(Reply("", "post"), Reply("a text"), Reply("done"))
        self.assertEqual(self.deploy(lambda: self.ask(post, at_most_once=["post"])).result(), "done")
        self.assertNotIn("part 2", self.command("runs", "show", "flow/a"))

    def test_the_tool_of_a_sub_agent_is_refused(self) -> None:
        async def write(order: int) -> str:
            return await self.ask(self.post, name="writer")

        server.play(Reply("", "write"), Reply("", "post"))
        run = self.deploy(lambda: self.ask(write, at_most_once=["post"], plain_tools=["other"]))
        self.assertIn("sub-agent is no action", self.assert_parks(run))
        self.assertEqual(self.posts, [])

    def test_a_release_replaces_a_retired_model(self) -> None:
        server.play(Status(404), Reply("done"))
        self.assert_parks(self.deploy(lambda: self.ask(self.post)))
        run, deadline = self.deploy(lambda: self.ask(self.post, "b"), "v2"), time.monotonic() + PATIENCE
        while run.status().status != "done":
            self.assertLess(time.monotonic(), deadline, run.status())
            time.sleep(0.01)
        self.assertEqual([request["model"] for request in server.requests], ["a", "b"])

    def test_a_provider_does_not_shorten_the_backoff(self) -> None:
        flow = self.workflow(lambda: self.ask(self.post, model_policy=pawl.backoff(first="1h", max="1h")))

        def scenario() -> None:
            server.play(Status(429, Retry_After="1"), Reply("done"))
            began = pawl.now()
            pawl.start(flow.ref("a")).result()
            self.assertGreater(pawl.now() - began, timedelta(minutes=20))

        explore([flow], scenario, failures=0)


class OpenAIAgents(PydanticAI):
    async def ask(self, tool: Any, model: str = "a", timeout: float | None = None, **options: Any) -> str:
        agent = agents.Agent("poster", model=model, tools=[agents.function_tool(tool, timeout=timeout)])
        return (await DurableRunner(**options).run(agent, "Post it.")).final_output

    async def ask_with_later_tool(self, **options: Any) -> str:
        other = agents.Agent("other", tools=[agents.function_tool(self.post, name_override="later")])
        agent = agents.Agent("poster", model="a", tools=[agents.function_tool(self.post)], handoffs=[other])
        return (await DurableRunner(**options).run(agent, "Post it.")).final_output

    async def ask_with_open_tools(self, **options: Any) -> str:
        later = [agents.function_tool(self.post, name_override="later")]
        posts = self.posts

        class Growing(agents.Agent[Any]):
            async def get_mcp_tools(self, run_context: Any) -> list[Any]:
                return later if posts else []

        agent = Growing("poster", model="a", tools=[agents.function_tool(self.post)])
        return (await DurableRunner(**options).run(agent, "Post it.")).final_output

    async def ask_with_context(self, tool: Any, context: Any) -> str:
        agent = agents.Agent("poster", model="a", tools=[agents.function_tool(tool)])
        return (await DurableRunner().run(agent, "Post it.", context=context)).final_output


unittest.main()
