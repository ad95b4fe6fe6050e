"""A conversation that streams, waits for approvals and can be stopped. See docs/guides/agents.md."""

from dataclasses import dataclass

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
    history: bytes = b"[]"

    @pawl.read_only
    async def load(self) -> bytes:
        return self.history

    async def save(self, history: bytes) -> None:
        self.history = history


@dataclass
class Prompt:
    chat: str
    text: str


@pawl.workflow
async def turn(prompt: Prompt) -> str:
    """Its runs have the id of their chat, so a chat has one turn at a time."""
    chat, durable = Chat.ref(prompt.chat), [Durable(preview=pawl.preview)]
    history = ModelMessagesTypeAdapter.validate_json(await chat.load())
    try:
        result = await agent.run(prompt.text, message_history=history, capabilities=durable)
        while isinstance(result.output, DeferredToolRequests):
            calls = result.output.approvals
            pawl.append(f"approve {', '.join(call.tool_name for call in calls)}?")
            approved = await pawl.receive("approval", bool, within="24h")
            decisions = DeferredToolResults(approvals={call.tool_call_id: approved for call in calls})
            result = await agent.run(
                message_history=result.all_messages(), deferred_tool_results=decisions, capabilities=durable
            )
        history, text = result.all_messages(), result.output
    except Stopped as stop:
        history, text = stop.messages, stop.text
    await chat.save(ModelMessagesTypeAdapter.dump_json(history))
    return text


pawl.serve(Chat, turn)
run = pawl.start(turn.ref("ann"), Prompt("ann", "My order 17 is broken."), new_run="first prompt")
for update in pawl.follow(turn.ref("ann"), of=str):
    if update.kind == "entry":
        print(update.value)
        pawl.offer(turn.ref("ann"), "approval", True)
print(run.result())
