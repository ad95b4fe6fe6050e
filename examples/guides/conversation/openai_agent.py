"""A conversation that streams, waits for approvals and can be stopped. See docs/guides/agents.md."""

import json
from dataclasses import dataclass

import pawl
from agents import Agent, function_tool
from pawl.agents import Stopped, tool_key
from pawl.agents.openai_agents import DurableRunner


@function_tool(needs_approval=True)
async def refund(order: int) -> str:
    print(f"refunding order {order} with the key {tool_key()}")
    return "refunded"


agent = Agent("shop", model="gpt-5", tools=[refund])


class Chat(pawl.Actor):
    history: str = "[]"

    @pawl.read_only
    async def load(self) -> str:
        return self.history

    async def save(self, history: str) -> None:
        self.history = history


@dataclass
class Prompt:
    chat: str
    text: str


@pawl.workflow
async def turn(prompt: Prompt) -> str:
    """Its runs have the id of their chat, so a chat has one turn at a time."""
    chat, runner = Chat.ref(prompt.chat), DurableRunner(preview=pawl.preview)
    history = json.loads(await chat.load())
    try:
        result = await runner.run(agent, [*history, {"role": "user", "content": prompt.text}])
        while result.interruptions:
            pawl.append(f"approve {', '.join(str(call.name) for call in result.interruptions)}?")
            state = result.to_state()
            decide = state.approve if await pawl.receive("approval", bool, within="24h") else state.reject
            for call in result.interruptions:
                decide(call)
            result = await runner.run(agent, state)
        history, text = result.to_input_list(), str(result.final_output)
    except Stopped as stop:
        history, text = stop.messages, stop.text
    await chat.save(json.dumps(history))
    return text


pawl.serve(Chat, turn)
run = pawl.start(turn.ref("ann"), Prompt("ann", "My order 17 is broken."), new_run="first prompt")
for update in pawl.follow(turn.ref("ann"), of=str):
    if update.kind == "entry":
        print(update.value)
        pawl.offer(turn.ref("ann"), "approval", True)
print(run.result())
