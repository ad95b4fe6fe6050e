"""The actor type for the transcripts of sdk/conform. With the argument "async", the methods that wait are async."""

import asyncio
import contextlib
import sys
import threading
import time
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone

import pawl


class Refused(pawl.Failure):
    def __init__(self, left):
        super().__init__("no")
        self.left = left


class Named(pawl.Failure):
    code = "suite.named"


@dataclass
class Claim:
    amount: int = 0


def error(how):
    return {
        "refused": Refused(3),
        "named": Named("no"),
        "crash": ValueError("boom"),
        "later": pawl.Retry("busy", after=5),
        "again": pawl.Retry("busy"),
        "busy": pawl.NotDone("busy", after=5),
        "network": ConnectionResetError(),
    }[how]


bank = pawl.Limit("bank", at_once=2, rate=100, per=60, share="tenant", each=1)
llm = pawl.Limit("llm", per=60, share="tenant", rate_each=900)
patient = pawl.backoff(attempts=2, first="1s", max=60, timeout="200ms", on=Refused)
woken, tried = threading.Event(), threading.Event()


class Suite(pawl.Actor, was={"sum": "total"}, idle=60, indexes=["sum"]):
    sum: int = 0
    items: list[str] = []
    at: datetime = datetime.fromtimestamp(0, timezone.utc)
    raw: bytes = b""
    entries: pawl.Map[str, int]
    lines: pawl.Log[int]
    _visits = 0

    def activate(self):
        if self.id == "broken":
            raise error("refused")
        self._visits += 100

    def deactivate(self):
        if self.id == "loud":
            pawl.start(b.echo, "gone")

    def echo(self, value):
        return value

    def add(self, n: int):
        self.sum += n
        return self.sum

    @pawl.read_only
    def peek(self, n):
        return self.add(n)

    def wipe(self, _: int):
        pawl.clear_state()
        return self.sum

    def note(self, n: int):
        self.lines.append(n)
        self.lines.trim(5)

    def recent(self, n: int):
        return [len(self.lines), self.lines.last(n)]

    def speak(self):
        pawl.act(self, "speak", lambda _: self.lines.preview("hi"))

    def observe(self, how: str):
        with pawl.outside():
            stream = pawl.follow(b.lines, "c0") if how == "follow" else pawl.watch(b.peek, 0)
            seen = [u for _, u in zip(range(3), stream)]
        return [f"{u.kind} {u.cursor} {u.value or u.text}" if how == "follow" else str(u) for u in seen]

    def push(self, item):
        self.items.append(item)

    def visit(self):
        self._visits += 1
        return self._visits

    def about(self):
        run = pawl.current()
        return [self.id, run.invocation, run.step, run.attempt, pawl.label("tenant") or "", pawl.undone_id()]

    def touch(self):
        self.raw *= 2
        return int(self.at.timestamp())

    def store(self):
        self.entries.clear()
        self.entries["k"] = 1
        del self.entries["j"]

    def fetch(self, key):
        return self.entries.get(key)

    def scan(self):
        return [f"{key}={value}" for key, value in self.entries.items()]

    def fail(self, how):
        self.sum += 1
        self.items.append("x")
        raise error(how)

    def misuse(self, how):
        self.sum += 1
        match how:
            case "result":
                return object()
            case "field":
                self.items.append(object())
            case "tail":
                pawl.tail(b.add, 1)
            case "target":
                pawl.tell(print)

    def nest(self):
        self.sum += 10
        return b.add(1) + self.sum

    def outlive(self):
        with contextlib.suppress(BaseException):
            b.add(1)
        woken.wait()
        for send in lambda: pawl.tell(b.add, 2), lambda: pawl.schedule("s", 60, b.add, 2), lambda: b.add(2):
            with contextlib.suppress(BaseException):
                send()
        tried.set()

    def wake(self):
        woken.set()
        tried.wait()
        return "tried"

    def rescue(self):
        try:
            b.add(1)
        except Refused as e:
            return f"{e}: {e.left}"

    def next(self, id):
        self.sum += 1
        return pawl.tail(Suite.ref(id).add if id else self.add, 3)

    def send(self, how):
        match how:
            case "tell":
                pawl.tell(b.add, 1)
                pawl.tell(b.add, n=2)
            case "label":
                with pawl.with_label("tenant", "y"):
                    pawl.tell(b.add, 1)
                pawl.tell(b.add, 2)
            case "later":
                pawl.later(timedelta(minutes=15), b.add, 1)
            case "at":
                pawl.later(self.at, b.add, 1)
            case "every":
                pawl.schedule("s", 60, b.add, 1)
            case "cron":
                pawl.schedule("s", "0 2 * * *", b.add, 1, zone="Europe/Vienna")
            case "unschedule":
                pawl.unschedule("s")
            case "topic":
                t = pawl.Topic("t")
                t.subscribe(self.add)
                t.publish(1)
                t.unsubscribe()

    def launch(self):
        return pawl.start(b.add, 1, key="k", after=1).result()

    def having(self, value):
        return [[f.id, f.value, f.cursor] for f in pawl.find(Suite, "sum", value)]

    def between(self, how):
        return next(iter(pawl.find(Suite, "sum", pawl.Range(*how[:2]), after=how[2]))).id

    def tally(self):
        return [list(pair) for pair in pawl.count(Suite, "sum").items()]

    def book(self):
        return pawl.once("book", b.add, 1, pawl.undo(b.add, -1))

    def perform(self, how):
        return pawl.act(self, "work", lambda key: work(how, key), pawl.undo(b.add, -1))

    @pawl.limited(bank)
    def limited(self):
        return pawl.act(self, "charge", lambda key: key, limit=bank)

    def persist(self, how):
        def hang(key):
            while not pawl.cancelled():
                time.sleep(0.001)
            return "late"

        try:
            return pawl.act(self, "work", hang if how == "hang" else lambda key: work(how, key), patient, bank, llm.cost(30))
        except Exception as e:  # an error in doubt is no Failure
            return f"{e}, in doubt" if pawl.outcome_unknown(e) else str(e)

    def monthly(self):
        pawl.schedule("bill", pawl.months(3, start=pawl.current().due), self.monthly, zone="Europe/Vienna")
        return int(pawl.current().due.timestamp())

    def hourly(self) -> None:
        pawl.schedule("alone", "@hourly", flow.ref("a"), "nap", overlap="skip")
        pawl.schedule("together", "@hourly", flow.ref("a"), "nap", overlap="allow")
        pawl.schedule("plain", "@hourly", flow.ref("a"), "nap", overlap="in_order")

    async def tend(self) -> str:
        of = flow.ref((await pawl.aschedules(flow))[1].id)
        await pawl.pause_schedule("s", of)
        run = await pawl.atrigger_schedule("s", of)
        done = await pawl.abackfill_schedule("s", of, *(datetime(1970, 1, day, tzinfo=timezone.utc) for day in (1, 2)), repeat=True)
        pawl.schedule("s", "@hourly", of, "nap", within="1m")
        return run + done.started[0]

    def nightly(self):
        pawl.schedule("nightly", "@daily", self.limited, zone="Europe/Vienna", misfire="none")

    def inquire(self):
        return pawl.ask("ok", int, "subject", within=60).wait()

    def propose(self):
        pawl.offer(Suite.ref("b"), "paid", 5, key="evt")

    def gathered(self, answers: list[pawl.Answer[int]]):
        return [f"{a.name}={a.error.code if a.error else a.value}" for a in answers]

    def won(self, a: pawl.Answer[int]):
        return f"{a.name}={a.error.code if a.error else a.value}"

    def decided(self, answer: pawl.Answer[int]):
        return answer.error.code if answer.error else answer.value

    def tidy(self):
        pawl.defer(self.tidied)

    def tidied(self, end: pawl.Answer[None]):
        return end.error.code if end.error else "fine"

    def supervise(self):
        invocation = pawl.start(b.add, 1, within=300)
        status = invocation.status()
        invocation.cancel("enough")
        return describe(status)

    def halt(self):
        pawl.cancel(b, "enough")

    def linger(self, keep):
        def wait(key):
            while not pawl.cancelled():
                time.sleep(0.001)
            if not keep:
                raise ValueError("interrupted")
            return "partial"

        try:
            return b.echo(pawl.act(self, "work", wait))
        except pawl.PawlError as e:
            return b.echo(f"{e.code}: {e}")


def describe(status):
    return " ".join(map(str, (*status[:6], int(status.deadline.timestamp()))))


def work(how, key):
    match how:
        case "key":
            return key
        case "long":
            pawl.save_progress(1)
            while not pawl.cancelled():
                time.sleep(0.001)
            raise pawl.Retry("stopped")
        case "tell":
            pawl.tell(b.add, 1)
        case "read":
            return str(sum([b.peek(0), *pawl.count(Suite, "sum").values(), *(entry for _, entry in pawl.read_log(b.lines, 2))]))
        case "answer":
            pawl.answer(b, "ok", 1)
        case _:
            raise error(how)


class AsyncSuite(Suite, type="Suite", was={"sum": "total"}, idle=60, indexes=["sum"]):
    async def activate(self):
        super().activate()

    async def deactivate(self):
        if self.id == "loud":
            await pawl.start(b.echo, "gone")

    async def echo(self, value):
        return value

    async def fail(self, how):
        super().fail(how)

    async def fetch(self, key):
        return await self.entries.aget(key)

    async def scan(self):
        return [f"{key}={value}" async for key, value in self.entries.aitems()]

    async def outlive(self):
        with contextlib.suppress(BaseException):
            await pawl.call(b.add, 1)
        while not woken.is_set():
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.to_thread(woken.wait)
        for send in lambda: pawl.tell(b.add, 2), lambda: pawl.schedule("s", 60, b.add, 2), lambda: pawl.call(b.add, 2):
            with contextlib.suppress(BaseException):
                await send()
        tried.set()

    async def nest(self):
        self.sum += 10
        return await pawl.call(b.add, 1) + self.sum

    async def launch(self):
        return await (await pawl.start(b.add, 1, key="k", after=1)).aresult()

    async def having(self, value):
        return [[f.id, f.value, f.cursor] async for f in pawl.find(Suite, "sum", value)]

    async def tally(self):
        return [list(pair) for pair in (await pawl.acount(Suite, "sum")).items()]

    async def book(self):
        return await pawl.call(b.add, 1, once="book", undo=pawl.undo(b.add, -1))

    async def perform(self, how):
        return await pawl.act(self, "work", lambda key: asyncio.to_thread(work, how, key), pawl.undo(b.add, -1))

    async def persist(self, how):
        async def code(key):
            return await asyncio.Event().wait() if how == "hang" else work(how, key)

        try:
            return await pawl.act(self, "work", code, patient, bank, llm.cost(30))
        except Exception as e:  # an error in doubt is no Failure
            return f"{e}, in doubt" if pawl.outcome_unknown(e) else str(e)

    async def inquire(self):
        return await (await pawl.ask("ok", int, "subject", within=60)).aresult()

    async def supervise(self):
        invocation = await pawl.start(b.add, 1, within=timedelta(minutes=5))
        status = await invocation.astatus()
        await invocation.cancel("enough")
        return describe(status)

    async def halt(self):
        await pawl.cancel(b, "enough")

    async def linger(self, keep):
        async def wait(key):
            try:
                await asyncio.Event().wait()
            except asyncio.CancelledError:
                if not keep:
                    raise
            await asyncio.sleep(0.01)  # a second interrupt does not reach it
            return "partial"

        try:
            return await pawl.call(b.echo, await pawl.act(self, "work", wait))
        except pawl.PawlError as e:
            return await pawl.call(b.echo, f"{e.code}: {e}")


def named(answer):
    return f"{answer.name}={answer.error.code if answer.error else answer.value}"


flows = pawl.Limit("flows", at_once=1000, share="tenant", each=500)


@pawl.workflow(keep=60, limit_runs=flows)
def flow(how: str):
    match how:
        case "nap":
            try:
                pawl.sleep("nap", 60)
            except Exception:
                b.echo("caught")
                raise
            return "awake"
        case "batch":
            batch = pawl.ask_batch("note", int, most=3, quiet=60)
            notes = batch.wait()
            batch.reply(len(notes))
            return notes
        case "progress":

            def copy(key):
                page = pawl.saved_progress(int) or 0
                pawl.save_progress(page + 1)
                pawl.commit_progress(page + 2)
                return page

            return pawl.act("copy", copy)
        case "token":
            return pawl.act("set", lambda key: pawl.try_token())
        case "withdraw":
            return bool(pawl.cancel_run(flow.ref("b"), "withdrawn", or_wait=True))
        case "note":
            pawl.offer(flow.ref("b"), "note", 4, key="evt", or_start=("batch",), next_run=True)
            return "noted"
        case "request":
            return pawl.act("ask", lambda key: pawl.request(flow.ref("b"), "note", 4, int, key=key, timeout=60))
        case "receive":
            try:
                return f"paid={pawl.receive('paid', int, within=60)}"
            except pawl.Expired:
                return "paid=expired"
        case "child":
            return pawl.delegate("y", b.add, 2, within=60, undo=pawl.undo(b.add, -2)).wait()
        case "all":
            both = [pawl.delegate("x", b.add, 1), pawl.delegate("y", flow.ref("b"), "nap")]
            return [named(answer) for answer in pawl.all_of(both)]
        case "any":
            x = pawl.delegate("x", b.add, 1)
            return pawl.any_of([pawl.timer("limit", 60), x]).name
        case "charge":
            receipt = pawl.act_on("charge", lambda order, key: f"{order} {key}", "order")
            return [receipt, round(pawl.now().timestamp() * 1000), pawl.replaying()]
        case "claim":
            return pawl.receive("claim", Claim).amount
        case "deliver":
            return pawl.start(flow.ref(pawl.unique_id()), "nap").began
        case "draw":
            return [pawl.random(), pawl.uuid("order"), pawl.uuid("order")]
        case "patch":
            return pawl.patched("audit")
        case "clean":
            with pawl.clean_up():
                pawl.act("delete", lambda key: pawl.cancelled())
            pawl.drop_undos()
            return how
    return pawl.tail(flow, "nap")


@pawl.workflow(name="flow", keep=60, limit_runs=flows)
async def async_flow(how: str):
    match how:
        case "nap":
            try:
                await pawl.sleep("nap", 60)
            except Exception:
                await pawl.call(b.echo, "caught")
                raise
            return "awake"
        case "batch":
            batch = await pawl.ask_batch("note", int, most=3, quiet=60)
            notes = await batch.aresult()
            await batch.reply(len(notes))
            return notes
        case "progress":

            async def copy(key):
                page = pawl.saved_progress(int) or 0
                pawl.save_progress(page + 1)
                await pawl.commit_progress(page + 2)
                return page

            return await pawl.act("copy", copy)
        case "token":
            return await pawl.act("set", lambda key: pawl.try_token())
        case "withdraw":
            return bool(await pawl.cancel_run(async_flow.ref("b"), "withdrawn", or_wait=True))
        case "note":
            pawl.offer(async_flow.ref("b"), "note", 4, key="evt", or_start=("batch",), next_run=True)
            return "noted"
        case "request":

            async def ask(key):
                return await pawl.arequest(async_flow.ref("b"), "note", 4, int, key=key, timeout=60)

            return await pawl.act("ask", ask)
        case "receive":
            try:
                return f"paid={await pawl.receive('paid', int, within=60)}"
            except pawl.Expired:
                return "paid=expired"
        case "child":
            return await pawl.delegate("y", b.add, 2, within=60, undo=pawl.undo(b.add, -2)).aresult()
        case "all":
            both = [pawl.delegate("x", b.add, 1), pawl.delegate("y", async_flow.ref("b"), "nap")]
            return [named(answer) for answer in await pawl.all_of(both)]
        case "any":
            x = pawl.delegate("x", b.add, 1)
            return (await pawl.any_of([await pawl.timer("limit", 60), x])).name
        case "charge":
            receipt = await pawl.act_on("charge", lambda order, key: f"{order} {key}", "order")
            return [receipt, round(pawl.now().timestamp() * 1000), pawl.replaying()]
        case "claim":
            return (await pawl.receive("claim", Claim)).amount
        case "deliver":
            return await (await pawl.start(flow.ref(pawl.unique_id()), "nap")).has_begun()
        case "draw":
            return [pawl.random(), pawl.uuid("order"), pawl.uuid("order")]
        case "patch":
            return await pawl.patched("audit")
        case "clean":
            with pawl.clean_up():
                await pawl.act("delete", lambda key: pawl.cancelled())
            await pawl.drop_undos()
            return how
    return pawl.tail(async_flow, "nap")


async def main():
    pawl.serve(AsyncSuite, async_flow)
    await pawl.wait()


b = Suite.ref("b")
if sys.argv[1:] == ["async"]:
    asyncio.run(main())
else:
    pawl.serve(Suite, flow)
    pawl.wait()
