"""The snippets of the guides to cancellation, limits, schedules and testing."""

from datetime import UTC, datetime

import pawl
from pawl.testing import advance, explore
from stand_ins import charge_card, complete, play, say_if_canceled, send_report


@pawl.undo_function
async def refund(cents: int, key: str) -> None:
    print("refund", cents)


# snippet: checkout
@pawl.workflow
async def checkout(cents: int) -> str:
    await pawl.act_on("charge", charge_card, cents, pawl.undo(refund))
    return await pawl.receive("shipped", str)  # a cancellation ends this wait


# snippet: limit
bank_limit = pawl.Limit("bank", at_once=10)


@pawl.workflow
async def bill(cents: int) -> str:
    return await pawl.act_on("charge", charge_card, cents, bank_limit)


# snippet: costs
model = pawl.Limit("model", at_once=50, rate=500, per="1m")
tokens = pawl.Limit("tokens", share="tenant", rate_each=90_000, per="1m")


@pawl.workflow
async def summarize(text: str) -> str:
    return await pawl.act_on("reply", complete, text, model, tokens.cost(len(text) // 4), pawl.backoff(timeout="2m"))


# snippet: limited
@pawl.workflow
@pawl.limited(pawl.Limit("render", at_once=4))
async def render(film: str) -> str:
    return await pawl.act_on("encode", complete, film, pawl.backoff(timeout="1h"))


# snippet: places
@pawl.workflow(limit_runs=pawl.Limit("claims", share="tenant", each=3))
async def claim(cents: int) -> str:
    return await pawl.receive("verdict", str)  # the run keeps its slot while it waits


# snippet: report
@pawl.workflow
async def report(currency: str) -> str:
    return await pawl.act_on("send", send_report, currency)


# snippet: explore
charges: dict[str, int] = {}  # a fake bank: cents by idempotency key


async def charge(cents: int, key: str) -> None:
    charges[key] = cents


@pawl.workflow
async def subscribe(cents: int) -> None:
    await pawl.sleep("trial", "3d")
    await pawl.act_on("charge", charge, cents)


def test_charged_once() -> None:
    def scenario() -> None:
        charges.clear()
        pawl.start(subscribe.ref("ann"), 900)
        advance("4d")
        assert len(charges) == 1, charges

    explore([subscribe], scenario)


# end of snippet


def main() -> None:
    @play("cancel", checkout, refund)
    def withdraws() -> None:
        run = pawl.start(checkout.ref("17"), 2500)
        advance(0)
        # snippet: cancel
        found = pawl.cancel_run(checkout.ref("17"), "the customer has withdrawn the order")
        # end of snippet
        assert found
        advance(0)
        say_if_canceled(run)

    @play("deadline", checkout, refund)
    def is_late() -> None:
        # snippet: deadline
        run = pawl.start(checkout.ref("17"), 2500, within="5m")
        # end of snippet
        advance("1h")
        say_if_canceled(run)

    @play("limit", bill)
    def bills() -> None:
        pawl.start(bill.ref("1"), 2500)

    @play("tenants", summarize)
    def summarizes() -> None:
        text = "a long text"
        # snippet: tenant
        run = pawl.start(summarize.ref("doc-7"), text, labels={"tenant": "acme"})
        # end of snippet
        print(run.result())

    @play("limited", render)
    def renders() -> None:
        print(pawl.start(render.ref("1"), "film").result())

    @play("places", claim)
    def claims() -> None:
        for number in "1234":
            pawl.start(claim.ref(number), 2500, labels={"tenant": "acme"})
            advance(0)
        for run in claim.runs(status="queued"):
            print(run.id)

    @play("schedule", report)
    def reports() -> None:
        # snippet: report
        # At each start of the program:
        pawl.schedule("nightly", "0 2 * * *", report.ref("sales"), "EUR", zone="Europe/Vienna")
        # end of snippet
        advance("1d")
        pawl.unschedule("nightly", report.ref("sales"))

    play("schedules of tenants", report)(tend_schedules)
    test_charged_once()


def tend_schedules() -> None:
    # snippet: tenant-schedules
    acme = report.ref("acme")
    pawl.schedule("nightly", "0 2 * * *", acme, "USD", within="1h")

    pawl.pause_schedule("nightly", acme)
    for s in pawl.schedules(acme):  # for all tenants, use pawl.schedules(report)
        if s.paused:
            print(s.name, "is paused")
    pawl.unpause_schedule("nightly", acme)
    run = pawl.trigger_schedule("nightly", acme, key="click-17")
    # end of snippet
    report.steps(run)
    friday, monday = datetime(1999, 4, 30, tzinfo=UTC), datetime(1999, 5, 3, tzinfo=UTC)
    # snippet: backfill
    done = pawl.backfill_schedule("nightly", acme, friday, monday)  # the result has the fields started and found
    # end of snippet
    advance(0)
    print(len(done.started), "started,", len(done.found), "found")
    pawl.unschedule("nightly", acme)
