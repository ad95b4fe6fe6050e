"""Logs and their readers on the real engine, which PAWL_BIN names."""

import asyncio
import contextlib
import json
import tempfile
import unittest
from dataclasses import dataclass
from itertools import count, islice

import pawl
from pawl.testing import explore

tries = count(1)
gate = {}


@dataclass
class Said:
    text: str
    raw: bytes = b""


class Talk(pawl.Actor, was={"messages": "said"}):
    messages: pawl.Log[Said]

    def add(self, n: int) -> list[Said]:
        for i in range(n):
            self.messages.append(Said(str(i), b"\0"))
        return self.messages.last(2)

    def refuse(self):
        self.messages.append(Said("lost"))
        self.messages.trim(0)
        raise pawl.Failure("no")

    def keep(self, n: int):
        self.messages.trim(n)
        return [len(self.messages), [position for position, _ in self.messages.items()][:2], len(list(self.messages))]

    def blurt(self):
        self.messages.preview("x")

    @pawl.read_only
    async def size(self) -> int:
        return await self.messages.alen()

    async def answer(self) -> None:
        history = await self.messages.alast(20)

        async def reply(key: str) -> str:
            text = str(next(tries))
            self.messages.preview(text)
            if gate:
                await gate["seen"].get()
                if gate.pop("fail", False):
                    raise ConnectionResetError
            return f"{text} after {len(history)}"

        self.messages.append(Said(await pawl.act(self, "reply", reply)))

    async def halves(self) -> None:
        async def reply(key: str) -> None:
            for escape in r"\ud83d", r"\ude42", "!":  # as in the chunks of a stream of JSON
                self.messages.preview(json.loads(f'"{escape}"'))
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.Event().wait()

        await pawl.act(self, "reply", reply)

    async def ramble(self) -> None:
        async def reply(key: str) -> str:
            with contextlib.suppress(asyncio.CancelledError):
                self.messages.preview("so far")
                await asyncio.Event().wait()
            return "so far"

        self.messages.append(Said(await pawl.act(self, "reply", reply)))


class Live(unittest.TestCase):
    def serve(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        pawl.connect(directory.name)
        self.addCleanup(pawl.close)
        pawl.serve(Talk)
        return Talk.ref("t")

    def test_a_log_in_methods(self):
        talk = self.serve()
        self.assertEqual(talk.add(0), [])
        self.assertEqual(talk.add(600), [Said("598", b"\0"), Said("599", b"\0")])
        self.assertRaises(pawl.Failure, talk.refuse)
        self.assertRaisesRegex(pawl.PawlError, "inside act", talk.blurt)
        first = next(iter(pawl.follow(talk.messages)))
        self.assertEqual((first.kind, first.position, first.value), ("entry", 1, Said("0", b"\0")))
        self.assertEqual(talk.keep(550), [550, [51, 52], 550])
        rest = list(islice(pawl.follow(talk.messages, first.cursor), 551))
        self.assertEqual([(u.kind, u.position) for u in rest], [("gap", 51), *(("entry", p) for p in range(51, 601))])
        self.assertEqual(pawl.check(Talk), [])
        events = list(pawl.sse(pawl.follow(talk.messages, "nonsense")))
        self.assertEqual(events[-1], 'event: end\ndata: {"code":"bad_payload"}\n\n')

    def test_previews_events_and_a_watch(self):
        talk = self.serve()
        self.addCleanup(gate.clear)

        async def client():
            gate.update(seen=asyncio.Queue(), fail=True)
            events, sizes = aiter(pawl.sse(pawl.follow(talk.messages))), aiter(pawl.watch(talk.size))
            self.assertEqual(await anext(sizes), 0)
            answered, updates = asyncio.ensure_future(talk.answer()), []
            async for text in events:
                for line in text.splitlines():
                    if line.startswith("data: "):
                        updates.append(u := json.loads(line[6:]))
                        self.assertIn(f"id: {u['cursor']}\n", text)
                        if u["kind"] == "preview":
                            gate["seen"].put_nowait(None)
                if len(updates) == 5:
                    break
            await answered
            self.assertEqual(await anext(sizes), 1)
            return [u.get("reason") or u.get("try") or u["value"]["text"][-7:] for u in updates]

        own = pawl._calls.process.Process.link.workers.loop()  # that of the methods, which share the queue
        self.assertEqual(
            asyncio.run_coroutine_threadsafe(client(), own).result(60), [1, "retry", 2, "after 0", "ended"]
        )

    def test_a_cancel_keeps_the_partial_answer(self):
        talk = self.serve()
        pawl.start(talk.ramble)
        updates = iter(pawl.follow(talk.messages))
        self.assertEqual(next(updates).text, "so far")
        pawl.cancel(talk)
        self.assertEqual((next(updates).value, next(updates).reason), (Said("so far"), "ended"))

    def test_a_preview_may_end_inside_a_character(self):
        talk, text = self.serve(), ""
        pawl.start(talk.halves)
        updates = iter(pawl.follow(talk.messages))
        while not text.endswith("!"):
            text += next(updates).text
        pawl.cancel(talk)
        self.assertEqual(text, "\U0001f642!")

    def test_a_reader_over_deaths(self):
        async def scenario():
            talk, entries, shown = Talk.ref("t"), [], ""
            await pawl.start(talk.answer)
            await pawl.start(talk.answer)
            async for u in pawl.follow(talk.messages):
                assert u.kind != "preview" or not shown, "the text of two tries"
                shown = "" if u.kind == "reset" else shown + u.text
                entries += [u.value] * (u.kind == "entry")
                if len(entries) == 2 and not shown:
                    break
            assert entries == await pawl.call(talk.add, 0)

        self.assertGreater(explore([Talk], scenario, failures=1).runs, 5)
