"""Agents whose model calls the tool `pay` until it has paid, and at most twice."""

import agents
import pydantic_ai
from openai.types.responses import ResponseFunctionToolCall, ResponseOutputMessage, ResponseOutputText
from pawl.agents.openai_agents import DurableRunner
from pawl.agents.pydantic_ai import Durable
from pydantic_ai.capabilities import Hooks
from pydantic_ai.models.function import FunctionModel

agents.set_tracing_disabled(True)


def answer_to(results):
    return "paid" if "paid" in results else "failed" if len(results) == 2 else None


async def with_pydantic_ai(charge, catches, settings):
    def pay() -> str:
        return charge()

    def model(messages, _):
        results = [message.parts[0].content for message in messages[2::2]]
        text = answer_to(results)
        part = pydantic_ai.TextPart(text) if text else pydantic_ai.ToolCallPart("pay", {}, f"c{len(results)}")
        return pydantic_ai.ModelResponse([part])

    async def tell_the_model(*_, **__):
        return "error"

    hooks = [Hooks(tool_execute_error=tell_the_model)] if catches else []
    agent = pydantic_ai.Agent(FunctionModel(model), tools=[pay])
    return (await agent.run("Pay", capabilities=[*hooks, Durable(**settings)])).output


class Model(agents.Model):
    async def get_response(self, system_instructions, input, *_, **__):
        results = [item["output"] for item in input if "output" in item]
        item = ResponseFunctionToolCall(type="function_call", name="pay", arguments="{}", call_id=f"c{len(results)}")
        if text := answer_to(results):
            content = [ResponseOutputText(type="output_text", text=text, annotations=[])]
            item = ResponseOutputMessage(type="message", id="m", role="assistant", status="completed", content=content)
        return agents.ModelResponse([item], agents.Usage(), None)

    def stream_response(self, *_, **__):
        raise NotImplementedError


async def with_openai_agents(charge, catches, settings):
    @agents.function_tool(**({} if catches else {"failure_error_function": None}))
    def pay() -> str:
        return charge()

    try:
        result = await DurableRunner(**settings).run(agents.Agent("payer", model=Model(), tools=[pay]), "Pay")
    except agents.UserError as wrapper:
        raise wrapper.__cause__ from None
    return result.final_output
