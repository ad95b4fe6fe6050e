"""Partners that take no keys, ask for another try, or never answer."""

import re
import subprocess
import sys
import urllib.error
from datetime import timedelta
from typing import Any

import pawl
from partner import NO_ANSWER, QUICK, WithPartner
from pawl.testing import explore

POSTER = """
import sys, urllib.request, pawl

@pawl.workflow
def order() -> str:
    return pawl.act_on("post", lambda what, _: urllib.request.urlopen(sys.argv[2] + what, b"").reason, "post", pawl.AT_MOST_ONCE, pawl.backoff(timeout="1h"))

pawl.connect(sys.argv[1], version="v1")
pawl.serve(order)
order.ref("1")()
"""
ONCE = pawl.AT_MOST_ONCE, pawl.backoff(timeout="1h", first="1ms")


class TokenExpired(pawl.Failure):
    pass


class Posting(WithPartner):
    def post(self, what: str, key: str) -> str:
        try:
            return self.partner.send(what)
        except urllib.error.HTTPError as e:
            e.close()
            if e.code in (401, 429):
                raise pawl.NotDone(e) from None
            if e.code == 400:
                raise TokenExpired from e
            raise

    def posting(self, *options: Any) -> Any:
        def order() -> str:
            try:
                return pawl.act_on("post", self.post, "post", *options)
            except TokenExpired:
                return "handled"
            except Exception as e:
                if not pawl.outcome_unknown(e):
                    raise
                return "unconfirmed"

        return order


class AtMostOnce(Posting):
    def test_a_kill_leaves_one_post(self) -> None:
        self.partner.open.clear()
        with subprocess.Popen([sys.executable, "-c", POSTER, f"local:{self.data}", self.partner.url]) as poster:
            try:
                self.eventually(lambda: self.partner.arrived)
            finally:
                poster.kill()
        self.partner.open.set()
        self.assertEqual(self.begin(self.posting(*ONCE)).result(), "unconfirmed")
        self.assertEqual(self.partner.arrived, ["post"])

    def test_no_exploration_posts_twice(self) -> None:
        order, seen = pawl.workflow(self.posting(*ONCE)), set()

        def scenario() -> None:
            self.partner.arrived.clear()
            seen.add(order.ref("1")())
            self.assertLessEqual(len(self.partner.arrived), 1)

        explore([order], scenario, lost_answers=1)
        self.assertEqual(seen, {"receipt", "unconfirmed"})

    def test_only_not_done_leads_to_another_try(self) -> None:
        self.partner.statuses = [401, 503]
        order = self.posting(*ONCE, pawl.KEEP_STEP)
        self.assertEqual((self.begin(order).result(), len(self.partner.arrived)), ("unconfirmed", 2))

    def test_an_error_that_escapes_waits_for_a_settlement(self) -> None:
        async def order() -> str:
            return await pawl.act_on("post", self.post, "post", *ONCE)

        self.partner.statuses = [NO_ANSWER]
        run = self.begin(order)
        self.assertEqual(self.status(), "parked")
        seen = re.findall(r"--seen (\w+)", self.command("runs", "settle", "order/1"))[0]
        self.command("runs", "settle", "order/1", "post", "--seen", seen, "--value", '"found"')
        self.assertEqual((run.result(), self.partner.arrived), ("found", ["post"]))

    def test_a_method_is_parked_too(self) -> None:
        post = self.post

        class Account(pawl.Actor):
            def publish(self) -> str:
                return pawl.act_on(self, "post", post, "post", *ONCE)

        self.partner.statuses = [NO_ANSWER]
        self.deploy(Account)
        run = pawl.start(Account.ref("1").publish)
        self.eventually(lambda: run.status().status == "parked")
        self.assertEqual(self.partner.arrived, ["post"])

    def test_a_tell_refuses_it(self) -> None:
        def order() -> None:
            pawl.tell(pawl.AT_MOST_ONCE, self.order.ref("2"))

        self.assertRaisesRegex(pawl.PawlError, "only an action", self.begin(order).result)


class NotDone(Posting):
    def test_a_later_refusal_reaches_its_handler(self) -> None:
        self.partner.statuses = [429, 400]
        self.assertEqual(self.begin(self.posting(QUICK)).result(), "handled")

    def test_an_earlier_doubt_stays(self) -> None:
        self.partner.statuses = [503, 401, 400]
        self.assertEqual(self.begin(self.posting(QUICK)).result(), "unconfirmed")

    def test_a_group_with_another_error_is_in_doubt(self) -> None:
        def post(what: str, key: str) -> str:
            raise ExceptionGroup("two requests", [pawl.NotDone("429"), ConnectionError()])

        self.post = post
        self.assertEqual(self.begin(self.posting(*ONCE)).result(), "unconfirmed")

    def duration(self, policy: pawl.Backoff, *statuses: int) -> timedelta:
        """Returns the virtual time that a post needs."""
        order, times = pawl.workflow(self.posting(policy)), []

        def scenario() -> None:
            self.partner.statuses, began = list(statuses), pawl.now()
            self.assertEqual(order.ref("1")(), "receipt")
            times.append(pawl.now() - began)

        explore([order], scenario, failures=0)
        return times[0]

    def test_a_weekend_of_401_does_not_age_the_key(self) -> None:
        self.assertGreater(self.duration(pawl.backoff(first="12h", max="12h"), *[401] * 8), timedelta(days=2))

    def test_the_wait_of_a_server_lengthens_the_backoff(self) -> None:
        self.assertGreaterEqual(self.duration(QUICK, 429), timedelta(seconds=1))

    def test_the_wait_of_a_server_does_not_shorten_it(self) -> None:
        for post in (self.post, self.partner.send):
            self.post = post
            self.assertGreater(self.duration(pawl.backoff(first="1h", max="1h"), 429, 429), timedelta(hours=1))

    def test_outside_of_an_action_it_is_a_retry(self) -> None:
        def order() -> None:
            self.effects.append("attempt")
            if len(self.effects) == 1:
                raise pawl.NotDone("not yet", after=0)

        self.begin(order).result()


class Approvals(WithPartner):
    def test_an_unanswered_approval_fails_a_run_without_an_undo(self) -> None:
        def order() -> bool:
            return pawl.receive("approval", bool, within="1ms")

        self.begin(order)
        self.assertEqual(self.status(), "failed")
