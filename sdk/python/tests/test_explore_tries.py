"""Explorations of requests that take time, and of actions that happen at most once."""

from typing import Any

import pawl
from pawl.testing import advance, explore
from program import Program

ONCE = pawl.AT_MOST_ONCE, pawl.backoff(timeout="1m")


class SlowRequests(Program):
    def explore_sale(self, policy: pawl.Backoff, **faults: Any) -> None:
        landings: dict[str, float] = {}

        async def charge(_cents: int, key: str) -> None:
            landings[key] = pawl.now().timestamp() + 1
            await advance(1)

        @pawl.undo_function
        async def refund(_cents: int, key: str) -> None:
            if landings.get(key, 0) <= pawl.now().timestamp():
                landings.pop(key, None)

        @pawl.workflow
        async def sale() -> None:
            await pawl.act_on("charge", charge, 900, pawl.undo(refund), policy)
            raise pawl.Failure("sold out")

        def scenario() -> None:
            landings.clear()
            pawl.start(sale.ref("1"))
            advance("1h")
            self.assertFalse(landings)

        self.assertTrue(explore([sale, refund], scenario, **faults).complete)

    def test_a_refund_overtakes_long_work(self) -> None:
        with self.assertRaisesRegex(AssertionError, "(?s)waits in its action for 1s.*hint: Pawl has left a report"):
            self.explore_sale(pawl.backoff(progress_timeout="1m"), failures=0, cancels=1)

    def test_a_refund_waits_for_a_charge_without_a_policy(self) -> None:
        self.explore_sale(pawl.backoff(), failures=1, cancels=1)


class AtMostOnce(Program):
    def explore_post(self, *options: Any, catches: bool = False, waits: bool = False, **faults: Any) -> int:

        async def post(text: str, _key: str) -> None:
            self.effects.append(text)
            await advance(1)

        @pawl.workflow
        async def announce() -> None:
            try:
                await pawl.act_on("post", post, "Hello", *options)
            except Exception as e:
                if not (catches and pawl.outcome_unknown(e)):
                    raise

        def scenario() -> None:
            self.effects.clear()
            run = pawl.start(announce.ref("1"))
            advance("1h")
            self.assertLess(len(self.effects), 2)
            if waits:
                run.result()

        return explore([announce], scenario, **faults).runs

    def test_the_hint_for_a_second_post_names_the_option(self) -> None:
        with self.assertRaisesRegex(
            AssertionError, "(?s)dies during that wait.*hint: .*declare the action as at most once"
        ):
            self.explore_post(pawl.backoff(attempts=1), failures=1)

    def test_an_unconfirmed_post_fails_no_exploration(self) -> None:
        for catches in False, True:
            with self.subTest(catches=catches):
                self.explore_post(*ONCE, catches=catches, failures=1, cancels=1, lost_answers=1)

    def test_no_refusal_follows_a_lost_answer(self) -> None:
        self.assertEqual(self.explore_post(*ONCE, failures=0, lost_answers=1), 2)

    def test_a_wait_for_the_parked_run_gets_a_hint(self) -> None:
        with self.assertRaisesRegex(AssertionError, '(?s)learns that "post" is unconfirmed.*accept one effect or none'):
            self.explore_post(*ONCE, waits=True, failures=1)
