"""Plays the programs of package ordinary with the habits of asyncio. ../program.go describes the verbs."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pawl


@dataclass
class Bill:
    debt: str
    millis: int
    undo: bool


@dataclass
class Step:
    verb: str
    name: str
    debt: str
    millis: int
    undo: bool
    items: list[Step]
    branches: list[list[Step]]

    @property
    def bill(self) -> Bill:
        return Bill(self.debt, self.millis, self.undo)

    @property
    def seconds(self) -> float:
        return self.millis / 1000

    def decided(self, decision: object) -> Step:
        return replace(self, debt=f"{self.debt}={decision}", millis=0)


pawl.default_policy(pawl.backoff(key_life="876000h"))  # bank.go gives the reason

FOLDER = Path(os.environ["ORDINARY"])
PROGRAMS = json.loads((FOLDER / "programs.json").read_text(), object_hook=lambda o: Step(**o) if "verb" in o else o)
LEDGER = os.open(FOLDER / "ledger", os.O_WRONLY | os.O_APPEND)
tried: set[str] = set()
Bank = Callable[[Bill, str], Awaitable[str]]


class Declined(pawl.Failure): ...


def is_declined(error: BaseException) -> bool:
    """Also true for a refusal that follows a kill, which the code gets as an error in doubt."""
    if isinstance(error, BaseExceptionGroup):
        return all(map(is_declined, error.exceptions))
    return isinstance(error, Declined) or (pawl.outcome_unknown(error) and "declined" in str(error))


async def note(kind: str, debt: str, key: str) -> None:
    os.write(LEDGER, f"{kind} {debt} {key}\n".encode())


async def pay(bill: Bill, key: str) -> str:
    await note("pay", bill.debt, key)
    await asyncio.sleep(bill.millis / 1000)
    return bill.debt


async def lose_first_answer(bill: Bill, key: str) -> str:
    await note("pay", bill.debt, key)
    if bill.debt in tried:
        return bill.debt
    tried.add(bill.debt)
    raise pawl.Retry("the answer is lost", after=bill.millis / 1000)


async def refuse(bill: Bill, key: str) -> str:
    raise Declined("declined")


async def refuse_once(bill: Bill, key: str) -> str:
    bank = pay if bill.debt in tried else refuse
    tried.add(bill.debt)
    return await bank(bill, key)


def refund_of(bill: Bill) -> Any:
    return pawl.undo(Desk.ref(bill.debt).refund, bill.debt) if bill.undo else None


async def act(name: str, bank: Bank, bill: Bill, *options: Any) -> str:
    async def code(key: str) -> str:
        return await bank(bill, key)

    return await pawl.act(name, code, *filter(None, [refund_of(bill), *options]))


async def act_on(name: str, bank: Bank, bill: Bill, *options: Any) -> str:
    return await pawl.act_on(name, bank, bill, *filter(None, [refund_of(bill), *options]))


class Desk(pawl.Actor):
    async def book(self, bill: Bill) -> str:
        receipt: str = await pawl.act_on(self, "book", pay, bill, *filter(None, [refund_of(bill)]))
        return receipt

    async def refund(self, debt: str) -> None:
        async def code(key: str) -> None:
            await note("refund", debt, key)

        await pawl.act(self, "refund", code)


@pawl.workflow
async def foreman(bill: Bill) -> str:
    child = pawl.delegate("courier", courier.ref(bill.debt), bill)
    await pawl.receive("ready", bool)
    try:
        return await child.aresult()
    except Exception as error:
        if not is_declined(error):
            raise
        raise pawl.Retry("the courier has failed", after=bill.millis / 1000) from error


async def open_at_second_try(bill: Bill, key: str) -> str:
    if bill.debt in tried:
        return "open"
    tried.add(bill.debt)
    return await refuse(bill, key)


@pawl.workflow
async def courier(bill: Bill) -> str:
    await pawl.offer(foreman.ref(bill.debt), "ready", True)
    receipt = await act("pay", pay, bill)
    await act("gate", open_at_second_try, bill)
    return receipt


@pawl.workflow
async def errand(bill: Bill) -> str:
    await pawl.sleep("way", bill.millis / 1000)
    return await act("pay", pay, replace(bill, millis=0))


@pawl.workflow
async def poll(bill: Bill) -> str:
    if "=" in bill.debt:
        events = [await pawl.receive(name, str) for name in ("vote", "vote", "letter")]
        return await act("pay", pay, Bill(bill.debt + "".join(events), 0, False))

    async def cast(vote: list[str], key: str) -> None:
        await pawl.answer(vote[0], vote[1])

    letter = await pawl.receive("letter", str)
    for value in "bc":
        await pawl.offer(poll.ref(bill.debt), "letter", value)
    vote = await pawl.ask("vote", str)
    waits: list[pawl.Question[Any]] = [vote, await pawl.ask("veto", str), await pawl.timer("end", bill.millis / 1000)]
    await pawl.any_of(waits)
    await pawl.act_on("cast", cast, [vote.id, "x"])
    await vote.close()
    await pawl.act_on("cast", cast, [(await pawl.ask("vote", str)).id, "y"])
    with contextlib.suppress(pawl.Expired):
        await pawl.receive("veto", str, within=bill.millis / 1000)
    return pawl.tail(poll.ref(bill.debt), replace(bill, debt=f"{bill.debt}={letter}"))


class Play:
    """One attempt of a run, with a method for each verb."""

    def __init__(self, act: Callable[..., Awaitable[str]]) -> None:
        self.act = act
        self.books: dict[str, str] = {}

    async def run(self, name: str) -> dict[str, str]:
        await note("attempt", name, "-")
        await self.block(PROGRAMS[name])
        return self.books

    async def block(self, steps: list[Step]) -> None:
        for step in steps:
            await getattr(self, step.verb)(step)

    async def charge(self, step: Step, bank: Bank = pay, *options: Any) -> None:
        self.books[step.debt] = ""
        self.books[step.debt] = await self.act(step.name, bank, step.bill, *options)

    async def retry(self, step: Step) -> None:
        await self.charge(step, lose_first_answer)

    async def fallback(self, step: Step) -> None:
        try:
            await self.charge(replace(step.decided("first"), undo=False), refuse_once)
        except Exception as error:
            if not is_declined(error):
                raise
            await self.charge(step.decided("second"))

    async def timeout(self, step: Step) -> None:
        decision = "prompt"
        try:
            await self.charge(step.items[0], pay, pawl.backoff(attempts=1, timeout=step.seconds))
        except Exception as error:
            if not pawl.outcome_unknown(error):
                raise
            decision = "late"
        await self.charge(step.decided(decision))

    async def tell(self, step: Step) -> None:
        pawl.tell(Desk.ref(step.name).book, step.bill)
        self.books[step.debt] = step.debt

    async def call(self, step: Step) -> None:
        self.books[step.debt] = ""
        self.books[step.debt] = await pawl.call(Desk.ref(step.name).book, step.bill, undo=refund_of(step.bill))

    async def impatient(self, step: Step) -> None:
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(self.call(step.items[0])), group.create_task(self.sleep(step))]
            done, pending = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            for task in pending:
                task.cancel()
        await self.charge(step.decided("prompt" if tasks[0] in done else "late"))

    async def sleep(self, step: Step) -> None:
        await pawl.sleep(step.name, step.seconds)

    async def receive(self, step: Step) -> None:
        try:
            answer = await pawl.receive(step.name, str, within=step.seconds or None)
        except pawl.Expired:
            answer = "late"
        await self.charge(step.decided(answer))

    async def ask(self, step: Step) -> None:
        question = await pawl.ask(step.name, str)

        async def mail(key: str) -> None:
            await note("question", step.debt, question.id)

        await pawl.act(f"mail {step.name}", mail)
        await self.charge(step.decided(await question.aresult()))

    async def poll(self, step: Step) -> None:
        pawl.offer(poll.ref(step.debt), "letter", "a", or_start=(step.bill,))
        debt = step.decided("axyb").debt
        self.books[debt] = debt

    async def bids(self, step: Step) -> None:
        end, bids = await pawl.timer(f"end {step.name}", step.seconds), ""
        while len(bids) < 3:
            waits: list[pawl.Question[Any]] = [await pawl.ask(step.name, str), end]
            first = await pawl.any_of(waits)
            if first.question is end:
                break
            bids += await first.question.aresult()
        in_time = len(bids)
        while len(bids) < 3:
            bids += await pawl.receive(step.name, str)
        await self.charge(step.decided(f"{in_time}{bids}"))

    def delegates(self, step: Step) -> list[pawl.Question[str]]:
        questions = []
        for n, item in enumerate(step.items):
            self.books[item.debt] = ""
            target: Any = Desk.ref(item.name).book if item.verb == "call" else errand.ref(item.debt)
            questions.append(pawl.delegate(f"{step.name}/{n}", target, item.bill, undo=refund_of(item.bill)))
        return questions

    async def delegate(self, step: Step) -> None:
        questions = self.delegates(step)
        await pawl.all_of(questions)
        for item, question in zip(step.items, questions):
            self.books[item.debt] = await question.aresult()

    async def first(self, step: Step) -> None:
        questions = self.delegates(step)
        winner = questions.index((await pawl.any_of(questions)).question)
        self.books[step.items[winner].debt] = await questions[winner].aresult()
        del self.books[step.items[1 - winner].debt]
        await self.charge(step.decided(winner))

    async def renew(self, step: Step) -> None:
        self.books[step.debt] = await pawl.delegate(step.name, foreman.ref(step.debt), step.bill).aresult()

    async def arrivals(self, step: Step) -> None:
        async def arrive(n: int, child: pawl.Question[str]) -> int:
            self.books[step.items[n].debt] = await child.aresult()
            return n

        tasks: list[asyncio.Task[Any]] = [
            asyncio.create_task(arrive(n, child)) for n, child in enumerate(self.delegates(step))
        ]
        tasks.append(asyncio.create_task(self.sleep(step)))
        order = [await result for result in asyncio.as_completed(tasks)]
        await self.charge(step.decided(order[0]))

    async def final(self, step: Step) -> None:
        await pawl.drop_undos()
        with pawl.clean_up():
            await self.charge(step)

    async def rent(self, step: Step) -> None:
        try:
            await self.block(step.branches[0])
        finally:
            with pawl.clean_up():
                await self.block(step.branches[1])

    async def stamp(self, step: Step) -> None:
        await self.charge(step.decided(f"{pawl.now().timestamp()},{pawl.random()},{pawl.uuid(step.name)}"))

    async def patched(self, step: Step) -> None:
        if await pawl.patched(step.debt):
            await self.charge(step)

    async def fail(self, step: Step) -> None:
        raise Declined("the order is off")

    async def all(self, step: Step) -> None:
        await asyncio.gather(*map(self.block, step.branches))

    async def pool(self, step: Step) -> None:
        room = asyncio.Semaphore(2)

        async def work(branch: list[Step]) -> None:
            async with room:
                await self.block(branch)

        await asyncio.gather(*map(work, step.branches))

    async def collect(self, step: Step) -> None:
        arrivals = []

        async def arrive(n: int) -> None:
            await self.block(step.branches[n])
            arrivals.append(n)

        await asyncio.gather(*map(arrive, range(len(step.branches))))
        for rank, n in enumerate(arrivals):
            await self.charge(step.items[n].decided(rank))
            await self.sleep(step)

    async def race(self, step: Step) -> None:
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(self.block(branch)) for branch in step.branches]
            done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            await self.charge(step.decided(min(map(tasks.index, done))))

    async def decline(self, step: Step) -> None:
        try:
            async with asyncio.TaskGroup() as group:
                for branch in step.branches:
                    group.create_task(self.block(branch))
                await self.sleep(step)
                await self.act(f"card {step.name}", refuse, Bill(step.debt, 0, False))
        except* Exception as errors:
            if not is_declined(errors):
                raise
            await self.charge(step.decided(len(self.books)))


@pawl.workflow
async def plain(name: str) -> dict[str, str]:
    return await Play(act).run(name)


@pawl.workflow
async def checked(name: str) -> dict[str, str]:
    return await Play(act_on).run(name)


if __name__ == "__main__":
    pawl.serve(Desk, foreman, courier, errand, poll, plain, checked)
    print("the player is ready", flush=True)
    pawl.wait()
