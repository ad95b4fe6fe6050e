"""Replies, batches, next runs and cancels that wait, on virtual time."""

import asyncio
import json
import unittest
from dataclasses import dataclass
from datetime import date
from unittest import mock

import pawl
from pawl import act, ask, cancel_run, offer, receive_batch, request, sleep, start, workflow
from pawl.testing import advance, explore

mails: dict[str, str] = {}


@workflow
async def sums(total: int) -> int:
    while True:
        add = await ask("add", int)
        if (n := await add.aresult()) == 0:
            return total
        total += n
        await add.reply(total)


@workflow
def asker() -> int:
    return act("ask", lambda key: request(sums.ref("a"), "add", 5, int, key=key))


@workflow
def digest(to: str) -> None:
    notes = receive_batch("note", date, most=2, quiet="5m")
    act("mail", lambda key: mails.update({key: f"{to} {[note.day for note in notes]}"}))
    sleep("mailing", "1h")


@dataclass
class Odd:
    number: int

    def __post_init__(self) -> None:
        if self.number % 2 == 0:
            raise ValueError(f"{self.number} is even")


@workflow
def tally() -> str:
    try:
        return str(receive_batch("count", Odd, most=3, quiet="1m"))
    except pawl.RejectedEvents as error:
        return f"{error.code} {[odd.number for odd in error.accepted]} {error.rejected}"


@workflow
def claim() -> None:
    sleep("review", "1d")


@workflow
async def clerk() -> bool:
    return bool(await cancel_run(claim.ref("c"), "withdrawn", or_wait=True))


class Events(unittest.TestCase):
    def code_of(self, code, *args, **options) -> str:
        with self.assertRaises(pawl.PawlError) as raised:
            code(*args, **options)
        return raised.exception.code

    def test_every_request_gets_one_reply(self) -> None:
        def scenario() -> None:
            ref = sums.ref("a")
            self.assertEqual(request(ref, "add", 1, int, key="first", or_start=(100,)), 101)
            advance("1d")
            self.assertEqual(asker.ref("b")(), 106)
            self.assertEqual(self.code_of(request, ref, "add", 7, str, key="first"), "bad_payload")
            self.assertEqual(self.code_of(request, ref, "add", 0, int), "no_reply")
            self.assertEqual(self.code_of(request, ref, "add", 1, int), "not_found")
            self.assertEqual(self.code_of(request, sums.ref("unborn"), "add", 1, int, timeout="1s"), "outcome_unknown")

        explore([sums, asker], scenario, failures=1)

    def test_a_request_from_async_code(self) -> None:
        async def scenario() -> None:
            replies = await asyncio.gather(
                *(pawl.arequest(sums.ref("a"), "add", 1, int, or_start=(0,)) for _ in range(3))
            )
            self.assertEqual(sorted(replies), [1, 2, 3])

        explore([sums], scenario, failures=0)

    def test_a_rejected_event_leaves_the_others_of_its_batch(self) -> None:
        def scenario() -> None:
            for n in (1, 2, 3):
                offer(tally.ref("a"), "count", {"number": n}, key=str(n))
            self.assertEqual(tally.ref("a")(), "bad_payload [1, 3] [{'number': 2}]")

        explore([tally], scenario, failures=0)

    def test_a_late_note_starts_the_next_digest(self) -> None:
        def scenario() -> None:
            mails.clear()
            for n in (1, 2, 3):
                offer(digest.ref("a"), "note", date(2026, 1, n), key=str(n), or_start=(f"for {n}",), next_run=True)
            advance("1d")
            self.assertEqual(list(mails.values()), ["for 1 [1, 2]", "for 3 [3]"])

        explore([digest], scenario, failures=1)

    def test_a_start_of_a_new_run_counts_once_and_a_workflow_gets_no_answer(self) -> None:
        @workflow
        async def plan(name: str) -> str:
            return name

        @workflow
        async def upgrade() -> None:
            started = await start(plan.ref("a"), "max", new_run="c2")
            self.assertEqual([self.code_of(lambda: started.began), self.code_of(started.aresult)], ["bad_method"] * 2)

        def scenario() -> None:
            for name, key, want in (
                ("basic", None, (True, "basic")),
                ("basic", None, (False, "basic")),
                ("pro", "c1", (True, "pro")),
                ("pro", "c1", (True, "pro")),
            ):
                started = start(plan.ref("a"), name, new_run=key)
                self.assertEqual((started.began, started.result()), want)
            self.assertEqual(self.code_of(lambda: start(plan.ref("a"), "again", new_run="c1")), "key_reused")
            start(upgrade.ref("u")).result()
            advance("1m")
            self.assertEqual(start(plan.ref("a"), "max").result(), "max")

        explore([plan, upgrade], scenario, failures=1)

    def test_a_cancel_says_whether_it_has_found_a_run_and_can_wait(self) -> None:
        def scenario() -> None:
            self.assertFalse(cancel_run(claim.ref("a")))
            start(claim.ref("a"))
            self.assertTrue(cancel_run(claim.ref("a"), "withdrawn"))
            self.assertFalse(cancel_run(claim.ref("b"), "withdrawn", or_wait=True))
            self.assertFalse(start(clerk.ref("x")).result())
            self.assertEqual([self.code_of(claim.ref(id)) for id in "abc"], ["canceled"] * 3)

        explore([claim, clerk], scenario, failures=0)

    def test_the_rows_of_the_outbox_for_a_next_run_and_a_cancel(self) -> None:
        with mock.patch("pawl._calls.database._insert") as insert:
            pawl.outbox_offer(None, digest.ref("a"), "note", 1, or_start_next=("ann",))
            pawl.outbox_cancel(None, digest.ref("a"), "withdrawn")
        rows = [
            (row["method"], row["input"], json.loads(row["labels"]))
            for _, _, row in (c.args for c in insert.call_args_list)
        ]
        self.assertEqual(
            rows,
            [("@offer_next_run", "1", {"name": "note", "key": "", "input": '"ann"'}), ("@cancel", '"withdrawn"', {})],
        )
