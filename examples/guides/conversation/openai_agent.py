"""A conversation that streams, waits for approvals and can be stopped. See docs/guides/agents.md."""

import json

import pawl
from agents import Agent, RunState, TResponseInputItem, function_tool
from pawl.agents import Stopped, tool_key
from pawl.agents.openai_agents import DurableRunner


@function_tool(needs_approval=True)
async def refund(order: int) -> str:
    print(f"refunding order {order} with the key {tool_key()}")
    return "refunded"


agent = Agent("shop", model="gpt-5", tools=[refund])


class Chat(pawl.Actor):
    events: pawl.Log[str]
    history: str = "[]"
    paused: str = ""  # the state of the run that needs an approval

    async def send(self, prompt: str) -> str:
        if self.paused:
            raise pawl.Failure("the last turn still waits for an approval")
        items: list[TResponseInputItem] = [*json.loads(self.history), {"role": "user", "content": prompt}]
        return await self._run(DurableRunner(self, preview=self.events), items)

    async def decided(self, answer: pawl.Answer[bool]) -> str:
        runner = DurableRunner(self, preview=self.events)
        state = await runner.load_state(agent, self.paused)
        decide = state.approve if not answer.error and answer.value else state.reject
        for call in state.get_interruptions():
            decide(call)
        return await self._run(runner, state)

    async def ended(self) -> None:
        self.paused = ""

    async def _run(self, runner: DurableRunner, items: list[TResponseInputItem] | RunState[None]) -> str:
        try:
            result = await runner.run(agent, items)
        except Stopped as stop:
            self.history = json.dumps(stop.messages)
            return stop.text
        if result.interruptions:
            pawl.defer(self.ended)
            self.paused = result.to_state().to_string()
            self.events.append(f"approve {', '.join(str(call.name) for call in result.interruptions)}?")
            return pawl.on_answer(await pawl.ask("approval", bool, within="24h"), self.decided)
        self.history = json.dumps(result.to_input_list())
        return str(result.final_output)


pawl.serve(Chat)
chat = Chat.ref("ann")
turn = pawl.start(chat.send, "My order 17 is broken.")
print(next(update.value for update in pawl.follow(chat.events) if update.kind == "entry"))
pawl.answer(chat, "approval", True)
print(turn.result())
