"""Each run of an agent gets its own answers, whatever the order of the runs in a replay: python releases.py."""

import asyncio
import contextlib
import os
import queue
import subprocess
import tempfile
import unittest
from collections.abc import Awaitable, Callable
from typing import Any
from unittest import mock

import agents
import pawl
import pydantic_ai
from patterns.model import Model
from pawl._calls.link import Link
from pawl.agents.openai_agents import DurableRunner
from pawl.agents.pydantic_ai import Durable
from scripted_model import PATIENCE, Reply, environment

server = Model()
os.environ |= environment(server) | {"PAWL_SUSPEND_AFTER": "0"}
agents.set_default_openai_api("chat_completions")

Code = Callable[[], Awaitable[Any]]
DOCUMENTS = list("abcde")


class PydanticAI(unittest.TestCase):
    async def ask(self, role: str, prompt: str) -> str:
        agent = pydantic_ai.Agent("openai-chat:a", instructions=role)
        return (await agent.run(prompt, capabilities=[Durable()])).output

    async def read(self, document: str, role: str = "reader", wording: str = "") -> str:
        return await self.ask(role, f"| say {document} | {wording}")

    def reading(self, documents: Any, **options: str) -> Code:
        async def code() -> list[str]:
            answers = await asyncio.gather(*(self.read(document, **options) for document in documents))
            return sorted(f"{document}={answer}" for document, answer in zip(documents, answers, strict=True))

        return code

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.callback(pawl.close)
        self.suspensions = queue.Queue[None]()
        server.play()

    def release(self, code: Code) -> Any:
        @pawl.workflow(name="flow")
        async def flow() -> list[str]:
            result = await code()
            try:
                await pawl.receive("go", bool)
            except asyncio.CancelledError:
                self.suspensions.put(None)
                raise
            return result

        return flow

    def deploy(self, code: Code, version: str) -> Any:
        pawl.close()
        pawl.connect(f"local:{self.data}?durability=process", version=version)
        pawl.serve(flow := self.release(code))
        return flow.ref("a")

    def begin(self, code: Code) -> None:
        pawl.start(self.deploy(code, "v1"))
        self.suspensions.get(timeout=PATIENCE)

    def end(self, code: Code, version: str = "v2") -> Any:
        self.ref = self.deploy(code, version)
        pawl.offer(self.ref, "go", True)
        return pawl.attach(self.ref).result()

    def command(self, *words: str) -> str:
        return subprocess.check_output([os.environ["PAWL_BIN"], *words, "--engine", self.data], text=True)

    def assert_own_answers(self, got: list[str], documents: Any) -> None:
        self.assertEqual((got, len(server.requests)), ([f"{d}={d}" for d in sorted(documents)], len(documents)))

    def test_runs_that_begin_in_another_order(self) -> None:
        self.begin(self.reading(DOCUMENTS))
        self.assert_own_answers(self.end(self.reading("cedab"), "v1"), DOCUMENTS)

    def test_runs_that_were_stored_without_agent_run_begin_in_another_order(self) -> None:
        request = Link.request

        async def without_agent_run(link: Link, m: Any, run: Any = None) -> Any:
            return {"value": {}} if m["op"] == "agent_run" else await request(link, m, run)

        with mock.patch.object(Link, "request", without_agent_run):
            self.begin(self.reading(DOCUMENTS))
        self.assert_own_answers(self.end(self.reading("cedab")), DOCUMENTS)

    def test_two_agents_with_one_prompt_are_swapped(self) -> None:
        def asking(*roles: str) -> Code:
            async def code() -> list[str]:
                return [role + await self.ask(role, "| say done") for role in roles]

            return code

        with mock.patch("patterns.model.Reply", side_effect=[Reply(" writes"), Reply(" objects")]):
            self.begin(asking("writer", "critic"))
        self.assertEqual(self.end(asking("critic", "writer")), ["critic objects", "writer writes"])

    def test_other_instructions_and_another_order(self) -> None:
        self.begin(self.reading(DOCUMENTS))
        self.assert_own_answers(self.end(self.reading("cedab", role="careful reader")), DOCUMENTS)

    def test_the_only_run_keeps_its_record_under_another_prompt(self) -> None:
        self.begin(self.reading("a"))
        self.assert_own_answers(self.end(self.reading("a", wording="please")), "a")

    def test_an_added_run_parks_its_workflow_and_does_not_call_the_model(self) -> None:
        self.begin(self.reading("bc"))
        next_release = self.reading("abc")
        self.assertIn('would park at "go": the code has a new step', pawl.rehearse(self.release(next_release)).summary)
        with self.assertRaisesRegex(pawl.PawlError, "is parked"):
            self.end(next_release)
        self.assertEqual(len(server.requests), 2)

    def accept_changed_prompts(self, version: str) -> None:
        self.begin(self.reading("ab"))
        with self.assertRaisesRegex(pawl.PawlError, "another run could own"):
            self.end(self.reading("ab", wording="please"), version)
        self.command("invocations", "resume", "flow/a", "--accept", "recorded")
        self.assert_own_answers(pawl.attach(self.ref).result(), "ab")

    def test_changed_prompts_of_several_runs_park_under_another_release(self) -> None:
        self.accept_changed_prompts("v2")

    def test_changed_prompts_of_several_runs_park_under_the_same_release(self) -> None:
        self.accept_changed_prompts("v1")


class OpenAIAgents(PydanticAI):
    async def ask(self, role: str, prompt: str) -> str:
        return (await DurableRunner().run(agents.Agent(role, model="b"), prompt)).final_output


unittest.main()
