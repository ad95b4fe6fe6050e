"""A replay takes the way that its run took. Each workflow is explored with a suspension at every wait, and each death."""

import asyncio
import contextvars
import itertools
import logging
import unittest
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial
from uuid import UUID, uuid4

import pawl
from pawl import act, act_on, sleep, workflow
from pawl.testing import advance, explore

world = {}  # by idempotency key
seen = []  # by all attempts of a run


def plain_do(what, key):
    return world.setdefault(key, what)


async def do(what, key):
    return plain_do(what, key)


class Declined(pawl.Failure):
    holds_for_key = True


class Mailer(pawl.Actor):
    def send(self, to: str) -> str:
        return act_on(self, "send", plain_do, to)


mailer = Mailer.ref("m")


@dataclass
class Receipt:
    cents: int


@dataclass
class Booking:
    day: datetime
    id: UUID = field(default_factory=uuid4)

    def __post_init__(self):
        if "expired" in seen:
            raise ValueError("the day has passed")


class Explored(unittest.TestCase):
    def play(self, function, judge, *input, failures=1):
        """Runs a workflow for a month in each schedule, and passes its result to judge."""
        flow = workflow(function)

        def scenario():
            world.clear()
            seen.clear()
            run = pawl.start(flow.ref("a"), *input)
            advance("30d")
            judge(run.result())

        self.assertTrue(explore([Mailer, flow], scenario, failures=failures).complete)

    def effects(self, *want):
        return lambda _: self.assertCountEqual(world.values(), want)

    def same_in_each_attempt(self, want=None):
        def judge(_):
            self.assertGreater(len(seen), 1)
            self.assertEqual(seen, [want or seen[0]] * len(seen))

        return judge


class Branches(Explored):
    def test_branches_tell_one_actor(self):
        async def branch(to, time):
            await sleep("wait", time)
            pawl.tell(mailer.send, to)

        async def flow():
            await asyncio.gather(branch("ann", "8h"), branch("bob", "2h"))

        self.play(flow, self.effects("ann", "bob"))

    def test_branches_fill_a_list_in_the_same_order(self):
        async def flow():
            arrived = []

            async def branch(hours):
                await sleep(f"way {hours}", timedelta(hours=hours))
                arrived.append(hours)

            await asyncio.gather(*map(branch, (3, 1, 2)))
            for item in arrived:
                await act("charge", partial(do, item))
                await sleep("pause", "1d")

        self.play(flow, self.effects(1, 2, 3))

    def test_a_cancelled_branch_does_not_go_on_in_a_replay(self):
        async def ship():
            await sleep("pack", "2h")
            await act_on("ship", do, "ship")

        async def decline(key):
            raise Declined

        async def flow():
            with self.assertRaises(ExceptionGroup):
                async with asyncio.TaskGroup() as group:
                    group.create_task(ship())
                    await sleep("bank", "1h")
                    await act("charge", decline)
            await sleep("later", "1d")
            await act_on("mail", do, "sorry")

        self.play(flow, self.effects("sorry"))

    def test_the_loser_of_a_race_tries_its_action_no_more(self):
        async def busy(key):
            if "lost" not in world.values():
                raise pawl.Retry("busy", after="2h")
            await do("late", key)

        async def flow():
            tasks = [asyncio.create_task(act("work", busy, pawl.READ_STEP)), asyncio.create_task(sleep("limit", "1h"))]
            _, (loser,) = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
            loser.cancel()
            await act_on("note", do, "lost")
            await sleep("later", "1d")

        self.play(flow, self.effects("lost"))

    def test_open_actions_and_calls_may_share_a_name(self):
        async def flow():
            steps = [act_on("pay", do, "a"), act_on("pay", do, "b"), *(pawl.call(mailer.send, to) for to in "cd")]
            seen.append(await asyncio.gather(*steps))
            await sleep("later", "1d")

        self.play(flow, self.same_in_each_attempt(list("abcd")))

    def test_a_pool_that_copies_the_context_calls_once(self):
        def flow():
            with ThreadPoolExecutor() as pool:
                # pawl:ignore the job has the context
                pool.submit(contextvars.copy_context().run, mailer.send, "ann").result()
            sleep("later", "1d")

        self.play(flow, self.effects("ann"))


class Values(Explored):
    def test_times_and_random_values_come_again(self):
        def flow():
            began = pawl.now()
            sleep("first", "1d")
            values = [pawl.random(), pawl.random(), pawl.uuid(), pawl.uuid("order")]
            self.assertEqual((len(set(values)), UUID(values[2]).version), (4, 4))
            act_on("use", plain_do, values)
            seen.append((began, values))
            sleep("second", "1d")

        self.play(flow, self.same_in_each_attempt())

    def test_a_deadline_from_the_clock_comes(self):
        async def flow():
            deadline = pawl.now() + timedelta(hours=60)
            while pawl.now() < deadline:
                await act_on("poll", do, "poll")
                await sleep("pause", "1d")

        self.play(flow, self.effects("poll", "poll", "poll"))

    def test_the_input_is_parsed_once(self):
        def flow(booking: Booking):
            act_on("book", plain_do, str(booking.id))
            seen.append("expired")
            sleep("until", "1d")
            return str(booking.id)

        seen.clear()
        self.play(flow, lambda id: self.assertEqual(list(world.values()), [id]), Booking(pawl.now()))

    def test_a_partial_and_an_object_return_their_types(self):
        def charge(cents: int, key: str) -> Receipt:
            return Receipt(cents)

        class Bank:
            def __call__(self, cents: dict[int, int], key: str) -> Receipt:
                return Receipt(cents[1])

        def flow():
            seen.append([act("a", partial(charge, 5)), act_on("b", Bank(), {1: 6})])
            sleep("later", "1d")

        self.play(flow, self.same_in_each_attempt([Receipt(5), Receipt(6)]))

    def test_a_filter_silences_the_replay(self):
        log = logging.getLogger("test_replay")
        log.addFilter(pawl.silent_in_replay)

        def flow():
            for day in "abc":
                log.warning(day)
                sleep("day", "1d")

        with self.assertLogs(log) as logs:
            self.play(flow, self.effects(), failures=0)
        self.assertEqual([record.msg for record in logs.records], list("abc"))


class Mistakes(Explored):
    def test_explore_says_what_to_write(self):
        attempts = itertools.count()

        def unanswered():
            if pawl.ask("approval", bool):
                act_on("pay", plain_do, "pay")

        def pooled():
            with ThreadPoolExecutor() as pool:
                # pawl:ignore the run has to find it
                list(pool.map(mailer.send, ["ann"]))

        async def unawaited():
            if pawl.patched("audit"):
                await act_on("audit", do, "audit")

        def unsteady():
            act_on("charge", lambda n, key: None, next(attempts))
            sleep("later", "1d")

        texts = {unanswered: "as a condition", pooled: "copy_context", unawaited: "if await", unsteady: '"charge"'}
        for function, text in texts.items():
            with self.subTest(function.__name__):
                with self.assertRaisesRegex(AssertionError, text):
                    self.play(function, lambda _: None, failures=0)
                self.assertEqual(world, {})


class Explorer(Explored):
    def test_a_run_without_a_wait_is_replayed(self):
        def flow():
            act_on("book", plain_do, uuid4().hex)  # pawl:ignore the replay has to find it

        with self.assertRaisesRegex(AssertionError, 'the action "book" has the input'):
            self.play(flow, lambda _: None)
