"""Workflows on the real engine, under virtual time: a run goes to disk at every wait."""

import asyncio
import contextvars
import gc
import os
import tempfile
import unittest
import warnings
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import timedelta
from unittest import mock

import pawl
from pawl import act, all_of, any_of, ask, delegate, offer, receive, sleep, start, timer, workflow
from pawl.testing import advance, explore

done = {}  # the outside world, by idempotency key
notes = []


def do(what):
    return lambda key: done.setdefault(key, what)


def ado(what):
    async def code(key):
        return done.setdefault(key, what)

    return code


class Declined(pawl.Failure): ...


@dataclass
class Payment:
    plan: str


class Account(pawl.Actor):
    total: int = 0

    def add(self, n: int) -> int:
        if n > 100:
            raise Declined("too much")
        self.total += n
        return self.total

    def enrol(self, id: str) -> str:
        return start(child.ref(id), 1).id


ann = Account.ref("ann")


@workflow
async def trial(email: str) -> str:
    await sleep("trial", "3d")
    for _ in range(2):
        await act("remind", ado(email))
        try:
            payment = await receive("paid", Payment, within="7d")
        except pawl.Expired:
            continue
        pawl.tell(ann.add, 1)
        await pawl.call(ann.add, 10)
        return payment.plan
    return "lapsed"


@workflow(name="trial")
def plain_trial(email: str) -> str:
    sleep("trial", pawl.now() + timedelta(days=3))
    for _ in range(2):
        act("remind", do(email))
        try:
            payment = receive("paid", Payment, within="7d")
        except pawl.Expired:
            continue
        pawl.tell(ann.add, 1)
        ann.add(10)
        return payment.plan
    return "lapsed"


@workflow(keep="1h")
def child(n: int) -> int:
    sleep("nap", "1m")
    return ann.add(n)


class Workflows(unittest.TestCase):
    def play(self, flow, scenario, failures=0):
        def fresh():
            done.clear()
            notes.clear()
            scenario()

        self.assertTrue(explore([Account, child, *([flow] if flow else [])], fresh, failures=failures).complete)

    def outcome(self, function, meanwhile=lambda ref: None, failures=0):
        """Runs a function as a workflow for a month, and returns its result or its error, the same in each schedule."""
        flow, outcomes = workflow(function), []

        def scenario():
            run = start(flow.ref("a"))
            meanwhile(flow.ref("a"))
            advance("30d")
            try:
                outcomes.append(run.result())
            except pawl.PawlException as e:
                outcomes.append(f"{e.code}: {e}")

        self.play(flow, scenario, failures)
        self.assertEqual(outcomes, outcomes[:1] * len(outcomes))
        return outcomes[0]

    def test_a_trial_survives_every_death(self):
        for flow in trial, plain_trial:

            def scenario(flow=flow):
                run = start(flow.ref("ann"), "ann@example.org")
                advance("11d")
                for _ in range(2):
                    offer(flow.ref("ann"), "paid", Payment("pro"), key="event")
                self.assertEqual(run.result(), "pro")
                advance()
                self.assertEqual((len(done), ann.add(0)), (2, 11))

            self.play(flow, scenario, failures=1)

    def test_events_start_a_run_outlast_a_close_and_come_too_late(self):
        @workflow
        def flow(plan: str) -> str:
            paid, veto = receive("paid", int), ask("veto", int)
            any_of([veto, timer("short", "1h")])
            sleep("work", "1d")
            veto.close()
            self.assertRaises(pawl.Expired, veto.wait)
            return f"{plan} {paid} {receive('veto', int)}"

        def scenario():
            ref = flow.ref("a")
            self.assertRaisesRegex(TypeError, "arguments of a workflow", offer, ref, "paid", 1, or_start="pro")
            for plan in "pro", "free":
                offer(ref, "paid", 1, key="first", or_start=(plan,))
            advance("2h")
            pawl.answer(ref, "veto", 2)
            self.assertEqual(pawl.attach(ref).result(), "pro 1 2")
            offer(ref, "paid", 1, key="first", unless_ended=True)
            self.assertRaisesRegex(pawl.PawlError, "the run ended at", offer, ref, "paid", 3, unless_ended=True)

        self.play(flow, scenario, failures=1)

    def test_the_id_is_the_key(self):
        def scenario():
            with self.assertRaises(pawl.PawlError) as raised:
                pawl.attach(child.ref("a")).result()
            self.assertEqual(raised.exception.code, "not_found")
            first = start(child.ref("a"), 1)
            self.assertEqual({start(child.ref("a"), 2).id, ann.enrol("a")}, {first.id})
            advance("2m")
            self.assertEqual((pawl.attach(child.ref("a")).result(), child.ref("a")(1)), (1, 1))
            self.assertRaisesRegex(pawl.PawlError, "another input", child.ref("a"), 3)
            advance("2h")
            again = start(child.ref("a"), 4)
            pawl.schedule("later", pawl.now() + timedelta(hours=1), child.ref("b"), 10)
            ann.enrol("c")
            advance("2m")
            self.assertIn(again.result(), (5, 6))
            advance("2h")
            self.assertEqual(ann.add(0), 16)

        self.play(None, scenario)

    def test_going_to_disk_is_silent_and_a_finally_acts_once(self):
        async def flow():
            later = act("later", ado("later"))
            try:
                for _ in range(3):
                    await sleep("nap", "1d")
                await later
            except Exception:
                notes.append("caught")
                raise
            finally:
                await act("tidy", ado("tidy"))
            return list(done.values())

        def plain():
            try:
                sleep("nap", "1d")
                act("later", do("later"))
            finally:
                pawl.tell(ann.add, 1)
                act("tidy", do("tidy"))
            return list(done.values())

        for function in flow, plain:
            with self.assertNoLogs(level="WARNING"), warnings.catch_warnings(record=True) as warned:
                warnings.simplefilter("always", RuntimeWarning)
                self.assertEqual((self.outcome(function), notes), (["later", "tidy"], []))
                gc.collect()
            self.assertEqual(warned, [])

    def test_a_cancel_passes_the_handler_of_an_expiry_and_sends_the_undos(self):
        async def flow():
            await pawl.call(ann.add, 5, undo=pawl.undo(ann.add, -5))
            try:
                await receive("paid", int, within="7d")
            except pawl.Expired:
                return "expired"

        def cancel(ref):
            advance("1d")
            self.assertEqual(ann.add(0), 5)
            pawl.cancel(ref, "enough")
            advance()
            self.assertEqual(ann.add(0), 0)

        self.assertRegex(self.outcome(flow, cancel, failures=1), "^canceled: .*enough")

    def test_a_loop_over_any_loses_no_offer(self):
        async def flow():
            end, votes = await timer("end", "3d"), []
            while (first := await any_of([await ask("vote", int), end])).question is not end:
                votes.append(first.value)
            return votes

        def vote(ref):
            for n in 1, 2, 3:
                offer(ref, "vote", n)
                advance("1h" if n == 2 else 0)

        self.assertEqual(self.outcome(flow, vote, failures=1), [1, 2, 3])

    def test_delegates(self):
        def flow():
            answers = all_of(delegate(f"part {n}", child.ref(str(n)), n) for n in (1, 200))
            last = delegate("last", ann.add, 2).wait()
            return [answers[0].value, isinstance(answers[1].error, Declined), last, len(all_of([]))]

        self.assertEqual(self.outcome(flow), [1, True, 3, 0])

    def test_branches_sleep_for_different_times(self):
        async def branch(name, days):
            await sleep(name, timedelta(days=days))
            for _ in range(200):  # the run is not idle meanwhile
                await asyncio.sleep(0)
            await act(name, ado((pawl.now() - notes[0]).days))

        async def gathered():
            notes.append(pawl.now())
            await asyncio.gather(branch("a", 5), branch("b", 1), branch("c", 3))
            return list(done.values())

        async def grouped():
            notes.append(pawl.now())
            async with asyncio.TaskGroup() as group:
                for name, days in ("a", 5), ("b", 1), ("c", 3):
                    group.create_task(branch(name, days))
                group.create_task(sleep("d", "2d"))
            return list(done.values())

        for function in gathered, grouped:
            self.assertEqual(self.outcome(function), [1, 3, 5])

    def test_a_pool_of_threads_sleeps(self):
        def branch(name):
            sleep(name, "1d")
            return act(name, do(name))

        def flow():
            with ThreadPoolExecutor() as pool:
                # pawl:ignore each job has the context
                return [f.result() for f in [pool.submit(contextvars.copy_context().run, branch, n) for n in "ab"]]

        self.assertEqual(self.outcome(flow), ["a", "b"])

    def test_a_plain_run_stays_in_memory_while_it_waits_for_a_thread(self):
        attempts = []

        @workflow
        def flow():
            attempts.append(1)
            with ThreadPoolExecutor() as pool:
                pool.submit(contextvars.copy_context().run, sleep, "nap", "2.5s").result()
            return len(attempts)

        with tempfile.TemporaryDirectory() as data, mock.patch.dict(os.environ, PAWL_SUSPEND_AFTER="0"):
            pawl.connect(f"local:{data}?durability=process")
            try:
                pawl.serve(flow)
                self.assertEqual(flow.ref("a")(), 1)
            finally:
                pawl.close()

    def test_each_attempt_gets_the_recorded_error_of_an_action(self):
        def bug(key):
            notes.append("ran")
            raise ValueError("boom")

        def flow():
            try:
                act("work", bug, pawl.backoff(attempts=1, on=ValueError), pawl.READ_STEP)
            except ValueError as e:
                notes.append((str(e.__cause__), pawl.outcome_unknown(e)))
            sleep("nap", "1d")

        self.outcome(flow)
        self.assertEqual((notes[0], set(notes[1:])), ("ran", {("boom", True)}))
        self.assertGreater(len(notes), 2)

    def test_an_action_waits_on_disk_for_its_next_try(self):
        async def busy(key):
            notes.append(key)
            if len(notes) < 3:
                raise pawl.Retry("busy", after="1h")
            return len(set(notes))

        async def flow():
            tries = asyncio.create_task(act("work", busy))
            await sleep("nap", "1d")
            return await tries

        with self.assertNoLogs(level="WARNING"):
            self.assertEqual(self.outcome(flow), 1)

    def test_a_run_continues_with_a_tail_call(self):
        @pawl.retried(pawl.backoff(attempts=2, on=KeyError))
        @workflow
        def billing(month: int) -> str:
            if not notes:
                notes.append("failed")
                raise KeyError
            ann.add(1)
            sleep("month", "30d")
            return pawl.tail(billing, month + 1) if month < 3 else pawl.workflow_id()

        def scenario():
            run = start(billing.ref("ann"), 1)
            advance("100d")
            self.assertEqual((run.result(), ann.add(0)), ("ann", 3))

        self.play(billing, scenario)

    def test_mistakes_in_a_run_say_what_to_write(self):
        def inside():
            act("work", lambda key: sleep("nap", 5))

        async def forgotten():
            sleep("nap", 5)

        async def no_timer():
            await any_of([timer("nap", 5)])

        def no_id():
            pawl.tell(child, 1)

        def called():
            child.ref("a")(1)

        texts = {
            inside: "move it after the action",
            forgotten: 'the workflow forgotten does not await the sleep "nap": add await',
            no_timer: "timer and attach must be awaited",
            no_id: r"write child\.ref\(id\)",
            called: "delegate to it",
        }
        for function, text in texts.items():
            flow = workflow(function)
            with self.subTest(function.__name__), warnings.catch_warnings():
                warnings.simplefilter("ignore")
                with self.assertRaisesRegex(AssertionError, text):
                    self.play(flow, lambda flow=flow: start(flow.ref("a")).result())
                gc.collect()

    def test_a_method_cannot_sleep(self):
        class Sleeper(pawl.Actor):
            def nap(self) -> None:
                sleep("nap", 5)

        with self.assertRaisesRegex(AssertionError, "sleep works only in a workflow.*use later"):
            self.play(Sleeper, Sleeper.ref("a").nap)

    def test_mistakes_in_a_declaration_say_what_to_write(self):
        for wrong, text in (
            (Account.add, "local variables"),
            (Account, "local variables"),
            (lambda a, b: 0, "dataclass"),
        ):
            with self.assertRaisesRegex(TypeError, text):
                workflow(wrong)
        with self.assertRaisesRegex(pawl.PawlError, r"start\(child.ref\(id\), input\)"):
            child(1)
        with self.assertRaisesRegex(TypeError, "is its idempotency key"):
            start(child.ref("a"), 1, key="k")
