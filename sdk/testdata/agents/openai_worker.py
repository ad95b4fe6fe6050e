import json

import pawl
import shop
from agents import (
    Agent,
    GuardrailFunctionOutput,
    InputGuardrail,
    InputGuardrailTripwireTriggered,
    LocalShellTool,
    OpenAIChatCompletionsModel,
    RunConfig,
    RunContextWrapper,
    RunState,
    SQLiteSession,
    function_tool,
    handoff,
    set_default_openai_client,
)
from agents.mcp import MCPServer
from mcp.types import CallToolResult, TextContent, Tool
from openai import AsyncOpenAI
from pawl.agents import Stopped
from pawl.agents.openai_agents import DurableRunner

client = AsyncOpenAI()
set_default_openai_client(client, use_for_tracing=False)
model = OpenAIChatCompletionsModel("scripted", client)


@function_tool
async def find_order(order: int) -> str:
    if (result := await shop.request("find_order")) == "fail":
        raise pawl.Failure("there is no such order")
    return result


@function_tool(needs_approval=True)
async def refund(order: int) -> str:
    return await shop.request("refund")


class Carrier(MCPServer):
    name = "carrier"

    async def list_tools(self, *args):
        return [Tool(name="track_parcel", input_schema={"type": "object"})]

    async def call_tool(self, tool_name, arguments, meta=None):
        return CallToolResult(content=[TextContent(type="text", text=await shop.request(tool_name))])

    async def unused(self, *args): ...

    connect = cleanup = list_prompts = get_prompt = unused


expert = Agent("expert", model="scripted", tools=[find_order]).as_tool(
    "ask_expert", "Knows more.", parameters=shop.Order, input_builder=str
)
tools = [find_order, refund, expert, function_tool(shop.count), function_tool(shop.weigh), function_tool(shop.wait)]
clerk = Agent("clerk", model=model, tools=[find_order, refund])
agent = Agent("shop", model=model, tools=tools, mcp_servers=[Carrier()], handoffs=[handoff(clerk)])
clerk.handoffs.append(agent)


class Chat(pawl.Actor):
    events: pawl.Log[str]
    history: str = "[]"
    paused: str = ""

    async def send(self, prompt: str) -> str:
        pawl.defer(self.ended)
        if "twice" in self.id:
            await DurableRunner(self).run(agent, prompt)
        if "late" in self.id:
            await shop.run_late(lambda text: DurableRunner(self).run(agent, text), prompt)
        if "session" in self.id:
            await self._runner().run(agent, prompt, session=SQLiteSession("chat"))
        if "shell" in self.id:
            await self._runner().run(Agent("admin", model=model, tools=[LocalShellTool(executor=str)]), prompt)
        if "foreign state" in self.id:
            await self._runner().run(agent, RunState(RunContextWrapper(None), prompt, agent))
        items = [*json.loads(self.history), {"role": "user", "content": prompt}]
        return await self._run(self._runner(), items)

    async def decide(self) -> str:
        runner, approved = self._runner(), await shop.is_approved()
        state = await runner.load_state(agent, self.paused)
        for call in state.get_interruptions():
            state.approve(call) if approved else state.reject(call)
        return await self._run(runner, state)

    async def ended(self) -> None:
        self.events.append("end")

    def _runner(self):
        return DurableRunner(self, **shop.options(self))

    async def _run(self, runner, items):
        config = RunConfig(model="scripted") if "responses" in self.id else None
        try:
            if "streamed" in self.id:
                result = runner.run_streamed(agent, items, run_config=config)
                async for _ in result.stream_events():
                    pass
            else:
                result = await runner.run(agent, items, run_config=config)
        except Stopped as stop:
            if "uncaught" in self.id:
                raise
            self.history = json.dumps(stop.messages)
            return "stopped"
        if result.interruptions:
            self.paused = result.to_state().to_string()
            self.events.append("approval")
            return pawl.tail(self.decide)
        self.history = json.dumps(result.to_input_list())
        return result.final_output


@pawl.workflow
async def advice(prompt: str) -> str:
    adviser = Agent("adviser", model=model, tools=[function_tool(shop.think_it_over), find_order])
    return (await DurableRunner(plain_tools=["think_it_over"]).run(adviser, prompt)).final_output


async def judge(*_):
    return GuardrailFunctionOutput(await shop.request("judge"), tripwire_triggered=True)


@pawl.workflow
async def guarded(prompt: str) -> str:
    try:
        await DurableRunner().run(Agent("guarded", model=model, input_guardrails=[InputGuardrail(judge)]), prompt)
    except InputGuardrailTripwireTriggered as e:
        await shop.think_it_over(17)
        return e.guardrail_result.output.output_info


@pawl.workflow
async def spoken(prompt: str) -> None:
    pawl.append((await DurableRunner(preview=pawl.preview).run(clerk, prompt)).final_output)


shop.serve(Chat, advice, guarded, spoken)
