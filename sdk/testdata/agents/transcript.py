"""An answer of 5 MB, and one that a tool stores in the context, are recorded: a replay pays for neither again."""

from dataclasses import dataclass

import pawl
from pawl.agents.pydantic_ai import Durable
from pawl.testing import explore
from pydantic_ai import Agent, RunContext
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel

TRANSCRIPT = "word " * 1_000_000
paid = []


@dataclass
class Notes:
    transcript: str = ""


async def model(messages, _):
    paid.append("model")
    return ModelResponse([TextPart(TRANSCRIPT) if len(messages) > 1 else ToolCallPart("listen", {})])


async def listen(context: RunContext[Notes]) -> str:
    paid.append("tool")
    context.deps.transcript = TRANSCRIPT
    return TRANSCRIPT


agent = Agent(FunctionModel(model), deps_type=Notes, tools=[listen])


@pawl.workflow
async def transcribe() -> bool:
    notes = Notes()
    result = await agent.run("Transcribe", deps=notes, capabilities=[Durable()])
    await pawl.sleep("review", "7d")
    return result.output == notes.transcript == TRANSCRIPT


async def scenario():
    assert await transcribe.ref("a")()


explore([transcribe], scenario, failures=0)
assert paid == ["model", "tool", "model"], paid
