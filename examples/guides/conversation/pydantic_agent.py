"""A conversation that streams, waits for approvals and can be stopped. See docs/guides/agents.md."""

import pawl
from pawl.agents import Stopped, tool_key
from pawl.agents.pydantic_ai import Durable
from pydantic_ai import Agent, DeferredToolRequests, DeferredToolResults, ModelMessagesTypeAdapter

agent = Agent("openai:gpt-5", output_type=[str, DeferredToolRequests])


@agent.tool_plain(requires_approval=True)
async def refund(order: int) -> str:
    print(f"refunding order {order} with the key {tool_key()}")
    return "refunded"


class Chat(pawl.Actor):
    events: pawl.Log[str]
    history: bytes = b"[]"
    paused: tuple[bytes, list[str]] | None = None  # the messages, and the ids of the calls that need an approval

    async def send(self, prompt: str) -> str:
        if self.paused:
            raise pawl.Failure("the last turn still waits for an approval")
        return await self._run(self.history, prompt, None)

    async def decided(self, answer: pawl.Answer[bool]) -> str:
        assert self.paused
        messages, calls = self.paused
        approvals = dict.fromkeys(calls, bool(not answer.error and answer.value))
        return await self._run(messages, None, DeferredToolResults(approvals={**approvals}))

    async def ended(self) -> None:
        self.paused = None

    async def _run(self, messages: bytes, prompt: str | None, results: DeferredToolResults | None) -> str:
        try:
            result = await agent.run(
                prompt,
                message_history=ModelMessagesTypeAdapter.validate_json(messages),
                deferred_tool_results=results,
                capabilities=[Durable(self, preview=self.events)],
            )
        except Stopped as stop:
            self.history = ModelMessagesTypeAdapter.dump_json(stop.messages)
            return stop.text
        if isinstance(result.output, DeferredToolRequests):
            calls = result.output.approvals
            pawl.defer(self.ended)
            self.paused = result.all_messages_json(), [call.tool_call_id for call in calls]
            self.events.append(f"approve {', '.join(call.tool_name for call in calls)}?")
            return pawl.on_answer(await pawl.ask("approval", bool, within="24h"), self.decided)
        self.history = result.all_messages_json()
        return result.output


pawl.serve(Chat)
chat = Chat.ref("ann")
turn = pawl.start(chat.send, "My order 17 is broken.")
print(next(update.value for update in pawl.follow(chat.events) if update.kind == "entry"))
pawl.answer(chat, "approval", True)
print(turn.result())
