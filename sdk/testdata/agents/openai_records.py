"""The record of an answer has all that the model has decided, and nothing that the framework keeps for itself."""

import unittest
from collections.abc import AsyncIterator
from typing import Any

import agents
import pawl
from openai.types.responses import Response, ResponseCompletedEvent, ResponseIncompleteEvent
from pawl.agents.openai_agents import DurableRunner
from pawl.testing import explore

agents.set_tracing_disabled(True)
UPDATE = {"type": "configuration_update", "id": "u", "text": {"format": {"type": "text"}}}
FIRST_ANSWERS: dict[str, dict[str, Any]] = {"progress": {"end_turn": False}, "pause": {"checkpoint_reason": "pause"}}


class Scripted(agents.Model):
    """The prompt names the kind of the first answer."""

    def answer(self, items: Any) -> tuple[Response, dict[str, Any]]:
        prompt = items[0]["content"] if len(items) == 1 else "more"
        content = [{"type": "output_text", "text": prompt, "annotations": []}]
        message = {"type": "message", "id": prompt, "role": "assistant", "status": "completed", "content": content}
        output = [UPDATE, message] if prompt == "update" else [message]
        return Response.model_construct(id=prompt, output=output), FIRST_ANSWERS.get(prompt, {})

    async def get_response(self, system_instructions: Any, input: Any, *args: Any, **options: Any) -> Any:
        response, decision = self.answer(input)
        build = getattr(agents.ModelResponse, "_from_provider_output", agents.ModelResponse)
        answer = build(output=response.output, usage=agents.Usage(), response_id=response.id, **decision)
        vars(answer)["_of_a_later_version"] = object()
        return answer

    async def stream_response(self, instructions: Any, input: Any, *args: Any, **options: Any) -> AsyncIterator[Any]:
        response, decision = self.answer(input)
        event: Any = ResponseCompletedEvent.model_construct(type="response.completed", response=response)
        if "checkpoint_reason" in decision:
            event = ResponseIncompleteEvent.model_construct(type="response.incomplete", response=response)
        yield self.with_turn_decision(event, **decision) if decision else event


async def outcome(runner: Any, prompt: str, streamed: bool = False) -> str:
    agent = agents.Agent("clerk", model=Scripted())
    result = runner.run_streamed(agent, prompt) if streamed else await runner.run(agent, prompt)
    if streamed:
        async for _ in result.stream_events():
            pass
    answers = [
        (r.response_id, r.to_input_items(), getattr(r, "end_turn", None), getattr(r, "checkpoint_reason", None))
        for r in result.raw_responses
    ]
    return repr([result.final_output, answers])


class Chat(pawl.Actor):
    lines: pawl.Log[str]

    async def send(self, prompt: str) -> list[str]:
        return [
            await outcome(DurableRunner(self, name="plain"), prompt),
            await outcome(DurableRunner(self, name="preview", preview=self.lines), prompt),
            await outcome(DurableRunner(self, name="streamed"), prompt, streamed=True),
        ]


class Records(unittest.TestCase):
    def same_as_without_pawl(self, prompt: str) -> None:
        async def scenario() -> None:
            self.assertEqual(await Chat.ref("a").send(prompt), [await outcome(agents.Runner, prompt)] * 3)

        explore([Chat], scenario, failures=0)

    def test_an_unknown_attribute(self) -> None:
        self.same_as_without_pawl("hello")

    @unittest.skipUnless(hasattr(agents.Model, "with_turn_decision"), "this version has no such answers")
    def test_the_decisions_of_a_model(self) -> None:
        for prompt in "progress", "pause", "update":
            with self.subTest(prompt):
                self.same_as_without_pawl(prompt)


if __name__ == "__main__":
    unittest.main()
