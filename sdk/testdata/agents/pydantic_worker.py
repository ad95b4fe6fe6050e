import pawl
import shop
from pawl.agents import Stopped
from pawl.agents.pydantic_ai import Durable
from pydantic_ai import Agent, DeferredToolRequests, DeferredToolResults, ModelMessagesTypeAdapter, ModelRetry

agent = Agent(
    "openai-chat:scripted", output_type=[str, DeferredToolRequests], tools=[shop.count, shop.weigh, shop.wait]
)
expert = Agent("openai-responses:scripted")


@expert.tool_plain
@agent.tool_plain
async def find_order(order: int) -> str:
    if (result := await shop.request("find_order")) == "fail":
        raise ModelRetry("there is no such order")
    return result


@agent.tool_plain
async def track_parcel(order: int) -> str:
    return await shop.request("track_parcel")


@agent.tool_plain(requires_approval=True)
async def refund(order: int) -> str:
    return await shop.request("refund")


@agent.tool_plain
def transfer_to_clerk(order: int) -> str:
    return "transferred"


@agent.tool_plain
async def ask_expert(order: int) -> str:
    return (await expert.run("Well?")).output


class Chat(pawl.Actor):
    events: pawl.Log[str]
    history: str = "[]"
    pending: tuple[str, ...] = ()

    async def send(self, prompt: str) -> str:
        pawl.defer(self.ended)
        return await self._run(prompt)

    async def decide(self) -> str:
        approvals = dict.fromkeys(self.pending, await shop.is_approved())
        return await self._run(None, deferred_tool_results=DeferredToolResults(approvals=approvals))

    async def ended(self) -> None:
        self.events.append("end")

    async def _run(self, prompt, **options):
        async def drain(_, events):
            async for _ in events:
                pass

        if "twice" in self.id:
            await agent.run(prompt, capabilities=[Durable(self)])
        if "late" in self.id:
            await shop.run_late(lambda text: agent.run(text, capabilities=[Durable(self)]), prompt)
        durable = Durable(self, **shop.options(self))
        history = ModelMessagesTypeAdapter.validate_json(self.history)
        if "responses" in self.id:
            options["model"] = expert.model
        if "streamed" in self.id:
            options["event_stream_handler"] = drain
        try:
            result = await agent.run(prompt, message_history=history, capabilities=[durable], **options)
        except Stopped as stop:
            if "uncaught" in self.id:
                raise
            self.history = ModelMessagesTypeAdapter.dump_json(stop.messages).decode()
            return "stopped"
        self.history = result.all_messages_json().decode()
        if isinstance(result.output, DeferredToolRequests):
            self.pending = tuple(call.tool_call_id for call in result.output.approvals)
            self.events.append("approval")
            return pawl.tail(self.decide)
        return result.output


@pawl.workflow
async def advice(prompt: str) -> str:
    adviser = Agent("openai-chat:scripted", tools=[shop.think_it_over, find_order])
    return (await adviser.run(prompt, capabilities=[Durable(plain_tools=["think_it_over"])])).output


@pawl.workflow
async def spoken(prompt: str) -> None:
    pawl.append((await agent.run(prompt, capabilities=[Durable(preview=pawl.preview)])).output)


shop.serve(Chat, advice, spoken)
