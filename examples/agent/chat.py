"""The agent: a conversation whose turns survive the death of any process."""

import asyncio
from dataclasses import dataclass
from functools import partial

import model
import pawl
from model import Call, Message
from shop_tools import DANGEROUS, OFFERED, run

pawl.default_policy(pawl.backoff(timeout="2m"))

BOUNDED = pawl.Backoff(attempts=8, first="500ms", on=model.TEMPORARY)  # a person waits for the answer
TOKENS_PER_MINUTE = 600_000
TOKENS = pawl.Limit("model", share="tenant", rate_each=TOKENS_PER_MINUTE, per="1m")
MOST_ROUNDS = 10


class Budget(pawl.Actor):
    """The tokens that a tenant may still use."""

    tokens: int = 100_000

    async def spend(self, tokens: int) -> None:
        self.tokens -= tokens

    @pawl.read_only
    async def left(self) -> int:
        return self.tokens


class Chat(pawl.Actor):
    """The messages of the finished turns, and the prompt of the open one."""

    messages: pawl.Log[Message]

    async def add(self, messages: list[Message]) -> None:
        for message in messages:
            self.messages.append(message)

    @pawl.read_only
    async def history(self) -> list[Message]:
        return await self.messages.alast(40)


@dataclass
class Prompt:
    chat: str
    text: str


@pawl.workflow
async def turn(prompt: Prompt) -> None:
    """Answers one prompt. Its runs have the id of their chat, so a chat has one turn at a time."""
    chat, said = Chat.ref(prompt.chat), list[Message]()
    with pawl.clean_up():  # a stopped turn keeps its prompt
        await chat.add([Message("user", prompt.text)])
    try:
        history = model.without_rejected_turns(await chat.history())
        await converse(Budget.ref(prompt.chat.partition("/")[0]), history, said)
    except pawl.PawlException as e:
        for call in said[-1].calls if said else ():  # providers reject a call without a result
            say(said, Message("tool", "not run", call=call.id))
        text = "Stopped." if e.code == "canceled" else f"Failed: {e}"
        say(said, Message("note", text, rejected=isinstance(e, model.Rejected)))
    with pawl.clean_up():
        await chat.add(said)


async def converse(budget: Budget, history: list[Message], said: list[Message]) -> None:
    for _ in range(MOST_ROUNDS):
        if await budget.left() <= 0:
            break
        cost = TOKENS.cost(min(model.estimate(history + said), TOKENS_PER_MINUTE))
        complete = partial(model.complete, history + said, OFFERED, pawl.preview)
        reply = await pawl.act("model", complete, pawl.READ_STEP, BOUNDED, cost, returns=Message)
        say(said, reply)
        pawl.tell(budget.spend, reply.tokens)
        if reply.cut_off:
            say(said, Message("note", "The answer was cut off."))
        if not reply.calls:
            return
        approved = await approval([call for call in reply.calls if call.name in DANGEROUS])
        results = await asyncio.gather(*(use(call, approved) for call in reply.calls))
        for call, result in zip(reply.calls, results, strict=True):
            say(said, Message("tool", result, call=call.id))
    raise pawl.Failure("the budget is used up")


async def approval(calls: list[Call]) -> bool:
    if not calls:
        return True
    question = await pawl.ask("approval", bool, calls, within="24h")
    pawl.append({"approval": question.id})
    approved = await question.aresult()
    pawl.append({"approval": ""})
    return approved


async def use(call: Call, approved: bool) -> str:
    if call.name in DANGEROUS and not approved:
        return "the user has refused this"
    try:
        return await pawl.act_on("tool", run, call, BOUNDED)
    except pawl.PawlException as e:
        return f"failed: {e}"


def say(said: list[Message], message: Message) -> None:
    """Shows a message to the pages that follow the turn."""
    said.append(message)
    pawl.append(message)
