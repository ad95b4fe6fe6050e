"""The agent: a conversation whose turns survive the death of any process."""

import asyncio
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
    messages: pawl.Log[Message]
    working: bool = False
    round: int = 0  # counts the calls of the model in this turn
    calls: tuple[Call, ...] = ()  # of the model's last message, until they have their results
    approval: str = ""  # the id of the approval that the turn waits for

    async def send(self, prompt: str) -> None:
        if self.working:
            raise pawl.Failure("the last turn still waits for an approval")
        pawl.defer(self.ended)
        self.working, self.round = True, 0
        self.messages.append(Message("user", prompt))
        return pawl.tail(self.think)

    async def think(self) -> None:
        self.round += 1
        budget = Budget.ref(self.id.partition("/")[0])
        if self.round > MOST_ROUNDS or await budget.left() <= 0:
            raise pawl.Failure("the budget is used up")
        history = model.without_rejected_turns(await self.messages.alast(40))
        cost = TOKENS.cost(min(model.estimate(history), TOKENS_PER_MINUTE))
        complete = partial(model.complete, history, OFFERED, self.messages.preview)
        reply = await pawl.act(self, "model", complete, BOUNDED, cost, returns=Message)
        self.messages.append(reply)
        if reply.cut_off:
            self.messages.append(Message("note", "The answer was cut off."))
        pawl.tell(budget.spend, reply.tokens)
        self.calls = tuple(reply.calls)
        if dangerous := [call for call in reply.calls if call.name in DANGEROUS]:
            question = await pawl.ask("approval", bool, dangerous, within="24h")
            self.approval = question.id
            return pawl.on_answer(question, self.decided)
        if reply.calls:
            return pawl.tail(self.use_tools, True)

    async def decided(self, approved: pawl.Answer[bool]) -> None:
        self.approval = ""
        return pawl.tail(self.use_tools, approved.value)

    async def use_tools(self, approved: bool) -> None:
        async def use(n: int, call: Call) -> str:
            if call.name in DANGEROUS and not approved:
                return "the user has refused this"
            return await pawl.act(self, f"tool {n}", partial(run, call), BOUNDED, returns=str)

        results = await asyncio.gather(*(use(n, call) for n, call in enumerate(self.calls)), return_exceptions=True)
        self._answer_calls([r if isinstance(r, str) else f"failed: {r}" for r in results])
        return pawl.tail(self.think)

    async def ended(self, end: pawl.Answer[None]) -> None:
        """Runs once after each turn, no matter how the turn ended."""
        self._answer_calls(["not run"] * len(self.calls))
        if end.error:
            text = "Stopped." if end.error.code == "canceled" else f"Failed: {end.error}"
            self.messages.append(Message("note", text, rejected=isinstance(end.error, model.Rejected)))
        self.working, self.approval = False, ""

    @pawl.read_only
    async def state(self) -> tuple[bool, str]:
        return self.working, self.approval

    def _answer_calls(self, results: list[str]) -> None:
        for call, result in zip(self.calls, results, strict=True):
            self.messages.append(Message("tool", result, call=call.id))
        self.calls = ()
