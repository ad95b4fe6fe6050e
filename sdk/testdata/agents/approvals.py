"""The loop with an approval of docs/guides/agents.md, over releases and redos: python approvals.py."""

import asyncio
import contextlib
import dataclasses
import json
import os
import queue
import subprocess
import tempfile
import time
import unittest

import agents
import pawl
import pydantic_ai
from patterns.model import Model
from pawl.agents import tool_key
from pawl.agents.openai_agents import DurableRunner
from pawl.agents.pydantic_ai import Durable
from scripted_model import PATIENCE, environment

server = Model()
os.environ |= environment(server) | {"PAWL_SUSPEND_AFTER": "0"}
agents.set_default_openai_api("chat_completions")

PROMPT = "refund | say done"
keys: list[str] = []
suspensions = queue.Queue[str]()


@dataclasses.dataclass
class Case:
    approvals: int = 0


async def refund(order: int) -> str:
    keys.append(tool_key())
    return "refunded"


async def receive(name: str) -> None:
    try:
        await pawl.receive(name, bool)
    except asyncio.CancelledError:
        suspensions.put(name)
        raise


class PydanticAI(unittest.TestCase):
    tool = "refund"

    async def support(self, role: str) -> str:
        tools, case = [pydantic_ai.Tool(refund, name=self.tool, requires_approval=True)], Case()
        outputs = [str, pydantic_ai.DeferredToolRequests]
        agent = pydantic_ai.Agent("openai-chat:a", instructions=role, tools=tools, output_type=outputs)
        result = await agent.run(PROMPT, deps=case, capabilities=[Durable()])
        while isinstance(result.output, pydantic_ai.DeferredToolRequests):
            await receive("approval")
            case.approvals += 1
            approvals = {call.tool_call_id: True for call in result.output.approvals}
            result = await agent.run(
                message_history=result.all_messages(),
                deferred_tool_results=pydantic_ai.DeferredToolResults(approvals=approvals),
                deps=case,
                capabilities=[Durable()],
            )
        return result.output

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.callback(pawl.close)
        server.play()
        keys.clear()
        suspensions.queue.clear()

    def deploy(self, role: str, version: str = "") -> None:
        @pawl.workflow
        async def flow() -> str:
            answer = await self.support(role)
            await receive("end")
            return answer

        pawl.close()
        pawl.connect(f"local:{self.data}?durability=process", version=version or role)
        pawl.serve(flow)
        self.flow, self.ref = flow, flow.ref("a")

    def await_suspension(self, at: str) -> None:
        while suspensions.get(timeout=PATIENCE) != at:
            pass

    def pass_approval(self, before: str, after: str) -> None:
        self.deploy(before)
        pawl.start(self.ref)
        self.await_suspension("approval")
        self.deploy(after)
        pawl.offer(self.ref, "approval", True)
        self.await_suspension("end")

    def assert_one_refund(self, model_calls: int) -> None:
        pawl.offer(self.ref, "end", True)
        self.assertEqual((pawl.attach(self.ref).result(), len(set(keys))), ("done", 1))
        self.assertEqual(len(server.requests), model_calls)

    def redo(self, *flags: str) -> list[str]:
        """Returns the fates of the agent's steps."""
        command = [os.environ["PAWL_BIN"], "runs", "redo", "flow/a", "--from", "agent/model 1", "--engine", self.data]
        plan = json.loads(subprocess.check_output([*command, *flags, "--dry-run", "-o", "jsonl"]))
        subprocess.check_output([*command, *flags, "--yes"])
        return [step["fate"] for step in plan["steps"] if step["kind"] == "action"]

    def test_a_release_after_the_approval(self) -> None:
        self.pass_approval("kind", "kind")
        self.deploy("brief")
        self.assert_one_refund(2)

    def test_a_release_during_the_approval(self) -> None:
        self.pass_approval("kind", "brief")
        self.assert_one_refund(2)

    def test_a_release_that_renames_the_tool_differs_before_any_effect(self) -> None:
        self.deploy("kind")
        pawl.start(self.ref)
        self.await_suspension("approval")
        self.tool = "pay_back"
        self.deploy("kind", "renamed")
        pawl.offer(self.ref, "approval", True)
        deadline = time.monotonic() + PATIENCE
        while not (self.flow.runs(status="parked") or len(server.requests) > 1 or keys):
            self.assertLess(time.monotonic(), deadline)
        self.assertEqual((len(server.requests), keys), (1, []))
        self.tool = "refund"
        self.deploy("kind", "restored")
        self.await_suspension("end")
        self.assert_one_refund(2)

    def test_a_redo_keeps_the_answer_that_has_asked_for_the_approval(self) -> None:
        self.pass_approval("kind", "kind")
        self.deploy("brief")
        self.assertEqual(self.redo("--keep", "*refund*"), ["keeps_result", "keeps_result", "repeat"])
        self.assert_one_refund(3)


class OpenAIAgents(PydanticAI):
    async def support(self, role: str) -> str:
        tool = agents.function_tool(refund, name_override=self.tool, needs_approval=True)
        agent = agents.Agent(role, model="b", tools=[tool])
        runner = DurableRunner()
        result = await runner.run(agent, PROMPT, context=Case())
        while result.interruptions:
            await receive("approval")
            state = result.to_state()
            state.approve(result.interruptions[0])
            result = await runner.run(agent, state)
        return result.final_output

    def test_a_redo_keeps_the_key_of_a_call_that_the_model_has_repeated(self) -> None:
        async def pay(order: int) -> str:
            await refund(order)
            if len(keys) <= 2:
                raise RuntimeError("503")
            return "paid"

        async def support(role: str) -> str:
            agent = agents.Agent(role, model="b", tools=[agents.function_tool(pay)])
            runner = DurableRunner(tool_policy=pawl.backoff(patient=False))  # the model gets the error
            return (await runner.run(agent, "pay | pay | say done")).final_output

        self.support = support
        self.deploy("kind")
        pawl.start(self.ref)
        self.await_suspension("end")
        self.assertEqual(self.redo(), ["keeps_result"] * 3 + ["same_key", "repeat"])
        self.assert_one_refund(4)


unittest.main()
