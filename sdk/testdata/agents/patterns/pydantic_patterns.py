"""The patterns of Pydantic AI."""

import asyncio
import sys
from dataclasses import dataclass

import pawl
from openai import AsyncOpenAI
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
from pawl.agents.pydantic_ai import Durable
from pydantic import BaseModel
from pydantic_ai import (
    Agent,
    CallDeferred,
    DeferredToolRequests,
    DeferredToolResults,
    FunctionToolset,
    ModelHTTPError,
    ModelRetry,
    RunContext,
    Tool,
    ToolReturn,
    UsageLimitExceeded,
    UsageLimits,
)
from pydantic_ai.capabilities import AbstractCapability, Hooks, ProcessHistory
from pydantic_ai.models.fallback import FallbackModel
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider

provider = OpenAIProvider(openai_client=AsyncOpenAI(max_retries=0))
model = OpenAIChatModel("scripted", provider=provider)
TOOLS = [Tool(find), Tool(refund)]
clerk = Agent(model, name="clerk", tools=TOOLS)
FIND = "find | say Found."


class Order(BaseModel):
    order: int


class SoldOut(pawl.Failure):
    def __init__(self, left):
        super().__init__(f"{left} are left")
        self.left = left


def durable(owner, *others, **options):
    return {"capabilities": [*others] if owner is None else [*others, Durable(*owner, **options)]}


async def run(owner, prompt=FIND, *tools, deps=None, adapter=None, **settings):
    agent = Agent(model, name="shop", tools=[*TOOLS, *tools], **settings)
    result = await agent.run(prompt, deps=deps, **durable(owner, **adapter or {}))
    return result.output, result.usage.requests, result.usage.tool_calls, result.usage.total_tokens, deps


async def status_of(work):
    try:
        await work
    except ModelHTTPError as e:
        return type(e).__name__, e.status_code, e.body


@pattern
async def tools(owner):
    """tools, in turn and in parallel"""
    return await run(owner, "find | refund refund | say Done.")


@pattern
async def objects(owner):
    """a tool that returns an object"""

    def load(order: int) -> ToolReturn:
        return ToolReturn(Order(order=order), content=effect("load"))

    return await run(owner, "load | say Done.", load)


@pattern
async def structured(owner):
    """structured output"""
    return await run(owner, "find | final_result", output_type=Order)


@pattern
async def history(owner):
    """a conversation of several runs"""
    first = await clerk.run(FIND, **durable(owner))
    return (await clerk.run("refund | say Paid.", message_history=first.all_messages(), **durable(owner))).output


@pattern
async def parallel(owner):
    """parallel runs"""
    shared = durable(owner)
    runs = (clerk.run(f"refund | say {n}", **(shared if n else durable(owner))) for n in range(3))
    return [result.output for result in await asyncio.gather(*runs)]


@pattern
async def streamed(owner):
    """a streamed run"""
    async with clerk.run_stream(FIND, **durable(owner)) as result:
        return "".join([text async for text in result.stream_text(delta=True)])


@pattern
async def nodes(owner):
    """iterating over a run's nodes"""
    async with clerk.iter(FIND, **durable(owner)) as steps:
        return [type(node).__name__ async for node in steps]


@pattern
async def instructions(owner):
    """instructions from a function"""
    return await run(owner, instructions=lambda: effect("instructions"))


@pattern
async def deps(owner):
    """tools that change the context"""

    async def add(ctx: RunContext[Cart], order: int) -> str:
        ctx.deps.items.append(Order(order=order))
        ctx.deps.total += order
        return effect("add")

    return await run(owner, "add add | add | say Done.", add, deps=Cart())


@pattern
async def chosen(owner):
    """tools that depend on the context"""

    async def log_in(ctx: RunContext[dict], order: int) -> None:
        ctx.deps["user"] = effect("log in")

    private = FunctionToolset([refund]).prefixed("own").filtered(lambda ctx, _: "user" in ctx.deps)
    return await run(owner, "log_in | own_refund | say Done.", log_in, deps={}, toolsets=[private])


@pattern
async def enqueued(owner):
    """a tool that adds a message"""

    async def remind(ctx: RunContext, order: int) -> None:
        ctx.enqueue(effect("remind"))

    return await run(owner, "remind | say Done.", remind)


@pattern
async def retry(owner):
    """a tool's error goes to the model"""

    async def check(order: int) -> str:
        raise ModelRetry(effect("check")) from ConnectionError()

    return await run(owner, "check | say Sorry.", check)


@pattern
async def raised(owner):
    """catching a tool's error"""

    async def buy(order: int) -> str:
        effect("buy")
        raise SoldOut({1, 2})

    try:
        await run(owner, "buy |", buy)
    except SoldOut as e:
        return e.left, str(e)


@pattern
async def arguments(owner):
    """invalid arguments of a tool"""
    return await run(owner, 'find={"order":"x"} | find | say Found.')


@pattern
async def timeout(owner):
    """a tool that times out"""
    return await run(owner, "hang | say Too late.", Tool(hang, timeout=0.01))


@pattern
async def rejected(owner):
    """catching a model's error"""
    return await status_of(run(owner, "find | fail 400"))


@pattern
async def down(owner):
    """a model that stays down"""
    return await status_of(run(owner, "fail 503 |", adapter={"model_policy": FEW_ATTEMPTS}))


@pattern
async def fallback(owner):
    """a fallback model"""
    models = FallbackModel(OpenAIChatModel("broken", provider=provider), model)
    return (await clerk.run(FIND, model=models, **durable(owner))).output


@pattern
async def limit(owner):
    """a limit on turns"""
    try:
        await clerk.run("find |", usage_limits=UsageLimits(request_limit=2), **durable(owner))
    except UsageLimitExceeded as e:
        return str(e)


async def resumed(owner, tool, answer):
    agent = Agent(model, name="shop", tools=[tool], output_type=[str, DeferredToolRequests])
    paused = await agent.run(f"{tool.name} | say Done.", **durable(owner))
    options = {"message_history": paused.all_messages(), "deferred_tool_results": answer(paused.output)}
    return paused.output.metadata, (await agent.run(**options, **durable(owner))).output


@pattern
async def approval(owner):
    """an approval"""

    def approve(requests):
        return DeferredToolResults(approvals={call.tool_call_id: True for call in requests.approvals})

    return await resumed(owner, Tool(refund, requires_approval=True), approve)


@pattern
async def external(owner):
    """a tool whose result comes later"""

    async def ship(order: int) -> str:
        raise CallDeferred({"job": effect("ship")})

    return await resumed(owner, Tool(ship), lambda r: DeferredToolResults(calls={r.calls[0].tool_call_id: "shipped"}))


@pattern
async def delegation(owner):
    """a sub-agent in a tool"""

    async def ask(ctx: RunContext, order: int) -> str:
        effect("before the sub-agent")
        result = await clerk.run("refund | refund | say Twice.", usage=ctx.usage)
        return result.output

    return await run(owner, "ask | say Done.", ask)


@pattern
async def inner_approval(owner):
    """an approval in a sub-agent"""

    async def ask(order: int) -> str:
        return str(await approval(None))

    return await run(owner, "ask | say Done.", ask)


@pattern
async def handoff(owner):
    """a handoff with a callback"""

    async def hand_over(order: int) -> str:
        return (await clerk.run("refund | say Paid.")).output + effect("handoff")

    return await run(owner, "final_result |", output_type=hand_over)


@pattern
async def output_function(owner):
    """a function makes the output"""

    def book(order: int) -> Order:
        effect("book")
        if order < 0:
            raise ModelRetry("an order is positive")
        return Order(order=order)

    return await run(owner, 'final_result={"order":-1} | final_result', output_type=book)


@pattern
async def validator(owner):
    """a guardrail with a model"""
    agent = Agent(model, name="shop")

    @agent.output_validator
    async def judge(output: str) -> str:
        if (await clerk.run(f"say {output} |")).output == "Rude.":
            raise ModelRetry("be polite")
        return output

    return (await agent.run("say Rude. | say Polite.", **durable(owner))).output


@dataclass
class Audit(AbstractCapability):
    calls: int = 0

    async def after_tool_execute(self, ctx, *, call, tool_def, args, result):
        self.calls += 1
        return result + effect("audit")


@pattern
async def hooks(owner):
    """hooks"""
    seen, audit = [], Audit()

    def before(ctx, request_context):
        seen.append(effect("before"))
        return request_context

    async def after(ctx, *, result):
        effect("after")
        return result

    return (
        await run(owner, capabilities=[Hooks(before_model_request=before, after_run=after), audit]),
        seen,
        audit.calls,
    )


@pattern
async def changing(owner):
    """a hook that changes the request"""

    async def cool(ctx, request_context):
        request_context.model_settings = {"temperature": 0.25}
        return request_context

    return await run(owner, capabilities=[Hooks(before_model_request=cool)])


@pattern
async def own_actions(owner):
    """a hook that uses Pawl or a field"""
    notes = owner[0].notes if owner else []

    def before(ctx):
        (owner[0].notes if owner else notes).append("begun")

    async def after(ctx, *, result):
        notes.append(await own_action(owner, "save"))
        return result

    adapter = {"plain_tools": plain_in_workflow(owner, "before", "after")}
    return await run(owner, capabilities=[Hooks(before_run=before, after_run=after)], adapter=adapter), notes


@pattern
async def summary(owner):
    """a model summarizes the history"""

    async def summarize(messages):
        return [*(await clerk.run(f"say {len(messages)} so far. |")).new_messages(), *messages[-3:]]

    return await run(owner, capabilities=[ProcessHistory(summarize)])


@pattern
async def wrapping(owner):
    """a key in a hook around a step or on a stream"""

    async def around(ctx, *, request_context, handler):
        effect("around")
        return await handler(request_context)

    return await run(owner, capabilities=[Hooks(model_request=around)])


@pattern
async def unrecorded(owner):
    """a sub-agent that Pawl cannot record"""

    async def ask(order: int) -> str:
        return (await clerk.run("say Yes. |")).output

    return (await Agent(model, tools=[ask]).run("ask | say Done.", **durable(owner, plain_tools=["ask"]))).output


main(sys.argv[1])
