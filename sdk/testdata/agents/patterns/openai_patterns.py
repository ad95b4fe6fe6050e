"""The patterns of the OpenAI Agents SDK."""

import asyncio
import sys
import tempfile

import agents
import openai
import pawl
from agents import Agent, GuardrailFunctionOutput, RunContextWrapper, Runner, RunState, SQLiteSession, function_tool
from agents.extensions.handoff_filters import remove_all_tools
from patterns.harness import (
    FEW_ATTEMPTS,
    Cart,
    effect,
    find,
    hang,
    main,
    own_action,
    pattern,
    plain_in_workflow,
    refund,
)
from pawl.agents.openai_agents import DurableRunner
from pydantic import BaseModel

model = agents.OpenAIChatCompletionsModel("scripted", openai.AsyncOpenAI(max_retries=0))
TOOLS = [function_tool(find), function_tool(refund)]
clerk = Agent("clerk", model=model, tools=TOOLS)
careful = Agent("careful", model=model, tools=[TOOLS[0], function_tool(refund, needs_approval=True)])
FIND = "find | say Found."


class Order(BaseModel):
    order: int


def runner(owner, **options):
    return Runner if owner is None else DurableRunner(*owner, **options)


def shop(*tools, **settings):
    return Agent("shop", model=model, tools=[*TOOLS, *tools], **settings)


def as_tool(agent, prompt, **options):
    return agent.as_tool("ask", "Asks.", parameters=Order, input_builder=lambda _: prompt, **options)


async def run(owner, prompt=FIND, *tools, context=None, adapter=None, **settings):
    result = await runner(owner, **adapter or {}).run(shop(*tools, **settings), prompt, context=context)
    usage = result.context_wrapper.usage
    return result.final_output, usage.requests, usage.total_tokens, context


async def caught(kind, work):
    try:
        await work
    except kind as e:
        return e
    raise AssertionError(f"no {kind.__name__}")


@pattern
async def tools(owner):
    """tools, in turn and in parallel"""
    return await run(owner, "find | refund refund | say Done.")


@function_tool
def load(order: int) -> Order:
    effect("load")
    return Order(order=order)


@pattern
async def objects(owner):
    """a tool that returns an object"""
    return await run(owner, "load | say Done.", load)


@pattern
async def structured(owner):
    """structured output"""
    return await run(owner, 'find | say {"order":17}', output_type=Order)


@pattern
async def history(owner):
    """a conversation of several runs"""
    first = await runner(owner).run(clerk, FIND)
    items = [*first.to_input_list(), {"role": "user", "content": "refund | say Paid."}]
    return (await runner(owner).run(first.last_agent, items)).final_output


@pattern
async def session(owner):
    """a session"""
    store = SQLiteSession("plain" if owner is None else pawl.current().actor, f"{directory}/sessions.db")
    try:
        for prompt in "say Hello. |", "say Hello. |":
            await runner(owner).run(clerk, prompt, session=store)
        return len(await store.get_items())
    finally:
        store.close()


@pattern
async def memory(owner):
    """a session in memory"""
    await runner(owner).run(clerk, FIND, session=SQLiteSession("chat"))


@pattern
async def parallel(owner):
    """parallel runs"""
    shared = runner(owner)
    runs = ((shared if n else runner(owner)).run(clerk, f"refund | say {n}") for n in range(3))
    return [result.final_output for result in await asyncio.gather(*runs)]


@pattern
async def streamed(owner):
    """a streamed run"""
    result, text, names = runner(owner).run_streamed(clerk, "find | say It is found."), "", []
    async for event in result.stream_events():
        if event.type != "raw_response_event":
            names.append(getattr(event, "name", None) or event.new_agent == clerk)
        elif isinstance(event.data, openai.types.responses.ResponseTextDeltaEvent):
            text += event.data.delta
    return text, names, result.final_output, result.last_agent is clerk, result.context_wrapper.usage.requests


@pattern
async def instructions(owner):
    """instructions from a function"""
    return await run(owner, instructions=lambda ctx, agent: effect(agent.name))


@function_tool
async def add(ctx: RunContextWrapper[Cart], order: int) -> str:
    ctx.context.items.append(Order(order=order))
    ctx.context.total += order
    return effect("add")


@pattern
async def context(owner):
    """tools that change the context"""
    return await run(owner, "add add | add | say Done.", add, context=Cart())


@pattern
async def chosen(owner):
    """tools that depend on the context"""
    pay = function_tool(refund, name_override="pay", is_enabled=lambda ctx, _: bool(ctx.context.items))
    return await run(owner, "add | pay | say Done.", add, pay, context=Cart())


class NoSuchOrder(pawl.Failure):
    pass


async def check(order: int) -> str:
    raise NoSuchOrder(effect("check"))


@pattern
async def told(owner):
    """a tool's error goes to the model"""
    return await run(owner, "check | say Sorry.", function_tool(check, failure_error_function=lambda _, e: repr(e)))


@pattern
async def raised(owner):
    """catching a tool's error"""
    error = await caught(agents.UserError, run(owner, "check |", function_tool(check, failure_error_function=None)))
    return error, error.__cause__


@pattern
async def arguments(owner):
    """invalid arguments of a tool"""
    return await run(owner, 'find={"order":"x"} | find | say Found.')


@pattern
async def timeout(owner):
    """a tool that times out"""
    fatal = function_tool(hang, name_override="fatal", timeout=0.01, timeout_behavior="raise_exception")
    return await caught(agents.ToolTimeoutError, run(owner, "hang | fatal", function_tool(hang, timeout=0.01), fatal))


@pattern
async def rejected(owner):
    """catching a model's error"""
    error = await caught(openai.BadRequestError, run(owner, "find | fail 400"))
    return error.response.status_code, error.body, str(error)


@pattern
async def down(owner):
    """a model that stays down"""
    work = run(owner, "fail 503 |", adapter={"model_policy": FEW_ATTEMPTS})
    return (await caught(openai.InternalServerError, work)).status_code


@pattern
async def limit(owner):
    """a limit on turns"""
    return await caught(agents.MaxTurnsExceeded, runner(owner).run(clerk, "find |", max_turns=2))


async def approved(owner, agent, prompt):
    """Continues the first pause from its text, and the second from memory."""
    paused, second = await runner(owner).run(agent, prompt), runner(owner)
    state = await (RunState.from_string if owner is None else second.load_state)(agent, paused.to_state().to_string())
    state.approve(*state.get_interruptions())
    state = (await second.run(agent, state)).to_state()
    state.approve(*state.get_interruptions())
    return (await second.run(agent, state)).final_output


@pattern
async def approval(owner):
    """an approval"""
    return await approved(owner, careful, "refund | refund | say Paid.")


@pattern
async def inner_approval(owner):
    """an approval in a sub-agent"""
    return await approved(owner, shop(as_tool(careful, "find | refund | refund | say Paid.")), "ask | say Done.")


@pattern
async def delegation(owner):
    """a sub-agent in a tool"""

    async def ask(order: int) -> str:
        effect("before the sub-agent")
        return (await Runner.run(clerk, "refund | refund | say Twice.")).final_output

    return await run(owner, "ask | say Done.", function_tool(ask))


@pattern
async def agents_as_tools(owner):
    """agents as tools, two deep"""
    middle = Agent("middle", model=model, tools=[as_tool(clerk.clone(tools=[add]), "add | add | say Twice.")])
    return await run(owner, "ask | say Done.", as_tool(middle, "ask | say Asked."), context=Cart())


@pattern
async def routing(owner):
    """a handoff, and the last agent"""
    result = await runner(owner).run(shop(handoffs=[clerk]), "transfer_to_clerk | refund | say Paid.")
    return result.last_agent is clerk, [item.agent == clerk for item in result.new_items]


@pattern
async def handoff(owner):
    """a handoff with a callback"""
    orders = []
    transfer = agents.handoff(clerk, on_handoff=lambda _, o: orders.append((o, effect("handoff"))), input_type=Order)
    return await run(owner, "transfer_to_clerk | say Paid.", handoffs=[transfer]), orders


@pattern
async def changing(owner):
    """a hook that changes the request"""

    def cut(data):
        return remove_all_tools(data).clone(input_history="say Fresh. |")

    return await run(owner, "find | transfer_to_clerk", handoffs=[agents.handoff(clerk, input_filter=cut)])


@pattern
async def output_function(owner):
    """a function makes the output"""

    def finish(ctx, results):
        return agents.ToolsToFinalOutputResult(True, f"{effect('finish')}: {results[0].output.order}")

    return await run(owner, "load |", load, tool_use_behavior=finish)


async def judge(ctx, agent, text):
    verdict = await Runner.run(clerk.clone(output_type=Order), 'say {"order":1} |', context=ctx.context)
    return GuardrailFunctionOutput(verdict.final_output, "Rude" in text)


@pattern
async def guardrails(owner):
    """a guardrail with a model"""
    before, after = agents.InputGuardrail(judge), agents.OutputGuardrail(judge)
    result = await runner(owner).run(shop(input_guardrails=[before], output_guardrails=[after]), "say Fine. |")
    return [r.output for r in result.input_guardrail_results + result.output_guardrail_results]


@pattern
async def tripwire(owner):
    """a guardrail that stops the run"""
    work = run(owner, "say Rude. |", output_guardrails=[agents.OutputGuardrail(judge)])
    return (await caught(agents.OutputGuardrailTripwireTriggered, work)).guardrail_result.output


@pattern
async def tool_guardrail(owner):
    """a guardrail of a tool"""
    guard = agents.ToolInputGuardrail(lambda _: agents.ToolGuardrailFunctionOutput.reject_content(effect("guard")))
    return await run(owner, "pay | say No.", function_tool(refund, name_override="pay", tool_input_guardrails=[guard]))


class Audit(agents.RunHooks):
    def __init__(self):
        self.seen = []

    async def on_tool_end(self, context, agent, tool, result):
        self.seen.append(effect(f"after {tool.name}"))

    async def on_llm_end(self, context, agent, response):
        self.seen.append(effect("answered"))


class Greeting(agents.AgentHooks):
    async def on_start(self, context, agent):
        effect(f"start {agent.hooks is self}")


@pattern
async def hooks(owner):
    """hooks"""
    await runner(owner).run(shop(hooks=Greeting()), FIND, hooks=(audit := Audit()))
    return audit.seen


@pattern
async def own_actions(owner):
    """a hook that uses Pawl or a field"""
    notes = owner[0].notes if owner else []

    class Saving(agents.AgentHooks):
        async def on_start(self, context, agent):
            notes.append("begun")

        async def on_end(self, context, agent, output):
            notes.append((await runner(owner, name="critic").run(clerk, "say Good. |")).final_output)
            notes.append(await own_action(owner, "save"))

    adapter = {"plain_tools": plain_in_workflow(owner, "on_start", "on_end")}
    return await run(owner, hooks=Saving(), adapter=adapter), notes


@pattern
async def shell(owner):
    """a local shell, computer or patch tool"""
    await run(owner, FIND, agents.LocalShellTool(executor=str))


@pattern
async def unrecorded(owner):
    """a sub-agent that Pawl cannot record"""
    await runner(owner, plain_tools=["ask"]).run(shop(as_tool(clerk, "say Yes. |")), "ask | say Done.")


with tempfile.TemporaryDirectory() as directory:
    main(sys.argv[1])
