"""The log of a run on the real engine, which PAWL_BIN names."""

import asyncio
import json
import queue
import tempfile
import unittest
from dataclasses import dataclass

import pawl
from pawl.testing import explore

seen = queue.Queue()


@dataclass
class Line:
    text: str
    raw: bytes = b""


def write(topic: str) -> str:
    pawl.preview("dr")
    pawl.append(Line("of the action"))
    if topic == "slow" and seen.get() == "fail":
        raise ConnectionResetError
    return "draft"


@pawl.workflow
def report(topic: str) -> None:
    pawl.append(Line(topic, b"\0"))
    draft = pawl.act_on("write", write, topic, pawl.backoff(first="1ms"))
    pawl.sleep("rest", "10ms")
    pawl.append(Line(draft))


class Misplaced(pawl.Actor):
    def note(self) -> None:
        pawl.append("x")


class Idle(pawl.Actor):
    @pawl.read_only
    def get(self) -> int:
        return 1


def short(update):
    return f"{update.kind} {update.value.text if update.value else update.text or update.reason}"


class RunLogTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        data = cls.enterClassContext(tempfile.TemporaryDirectory())
        pawl.connect(engine=f"local:{data}?durability=process")
        pawl.serve(report, Misplaced, Idle)
        cls.addClassCleanup(pawl.close)

    def test_a_reader_gets_previews_and_each_entry_once_until_the_end(self):
        pawl.start(report.ref("slow"), "slow")
        got, answers = [], ["pass", "fail"]
        for update in pawl.follow(report.ref("slow"), of=Line):
            got.append(short(update))
            if update.kind == "preview":
                seen.put(answers.pop())
        self.assertEqual(got[:4], ["entry slow", "preview dr", "reset retry", "preview dr"])
        self.assertEqual(sorted(got[4:]), ["entry draft", "entry of the action", "reset ended"])

    def test_an_ended_run_is_read_from_a_cursor(self):
        report.ref("done")("done")
        first, *rest = pawl.follow(report.ref("done"), of=Line)
        self.assertEqual(first.value, Line("done", b"\0"))
        self.assertEqual(
            [u.value["text"] for u in pawl.follow(report.ref("done"), first.cursor)], [u.value.text for u in rest]
        )

    def test_events_end_with_the_run_also_beside_a_watch(self):
        report.ref("sse")("sse")

        async def read():
            return "".join(
                [text async for text in pawl.sse(pawl.follow(report.ref("sse")), other=pawl.watch(Idle.ref("i").get))]
            )

        for body in ("".join(pawl.sse(pawl.follow(report.ref("sse")))), asyncio.run(read())):
            kinds = [json.loads(line[6:])["kind"] for line in body.splitlines() if line.startswith("data: {")]
            self.assertEqual(kinds, ["entry", "entry", "entry", "end"])

    def test_mistakes_say_what_to_do(self):
        with self.assertRaisesRegex(pawl.PawlError, "there is no run report/none"):
            list(pawl.follow(report.ref("none")))
        with self.assertRaisesRegex(pawl.PawlError, "self.messages.append"):
            Misplaced.ref("m").note()


class ExploredTest(unittest.TestCase):
    def test_no_crash_repeats_an_entry(self):
        def scenario():
            report.ref("x")("x")
            self.assertEqual(
                [short(u) for u in pawl.follow(report.ref("x"), of=Line)],
                ["entry x", "entry of the action", "entry draft"],
            )

        explore([report], scenario)
