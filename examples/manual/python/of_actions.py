"""The snippets of the guides to actions, retries and agents."""

import pawl
from pawl.testing import advance
from stand_ins import (
    Busy,
    agency,
    ask_model,
    bank,
    charge_card,
    copy_batch,
    play,
    run_tool,
    save_price,
    stop_rendering,
    submit_and_poll,
)


# snippet: saga
@pawl.undo_function
async def unbook(item: str, key: str) -> None:
    await agency.cancel(key)


@pawl.workflow
async def trip(items: list[str]) -> str:  # host both: pawl.serve(trip, unbook)
    for item in items:
        # If this raises a Failure, the run fails and Pawl undoes the earlier bookings.
        await pawl.act_on("book", agency.book, item, pawl.undo(unbook))
    return "booked"


# snippet: declared-error
class Declined(pawl.Failure):
    holds_for_key = True  # the bank gives the same answer for the same key


async def charge(card: str, key: str) -> str:
    status = await bank.post(card, key)  # Pawl retries after a network error
    if status == 402:
        raise Declined("the card is declined")  # a declared error: no charge, and no retry
    if status != 200:
        raise RuntimeError(f"the bank answers {status}")  # Pawl retries
    return f"paid by {card}"


# end of snippet


@pawl.undo_function
async def refund(card: str, key: str) -> None:
    print("refund", card)


@pawl.workflow
async def pay() -> str:
    # snippet: second-card
    try:
        return await pawl.act_on("charge", charge, "visa", pawl.undo(refund))
    except Declined:
        return await pawl.act_on("charge", charge, "amex", pawl.undo(refund))
    # end of snippet


# snippet: policy
bounded = pawl.backoff(attempts=8, first="1s", on=Busy)


@pawl.workflow
async def collect(cents: int) -> str:
    return await pawl.act_on("charge", charge_card, cents, bounded)


# snippet: try-token
async def set_price(cents: int, key: str) -> None:
    await save_price(cents, pawl.try_token())


@pawl.workflow
async def reprice(cents: int) -> None:
    await pawl.act_on("set", set_price, cents, pawl.backoff(timeout="5s"))


# snippet: progress
async def copy_rows(file: str, key: str) -> int:
    row, more = pawl.saved_progress(int) or 0, True
    while more:
        row, more = await copy_batch(file, row)
        pawl.save_progress(row)
    return row


@pawl.workflow
async def load(file: str) -> int:
    return await pawl.act_on("copy", copy_rows, file, pawl.backoff(progress_timeout="1m"))


# snippet: stop-job
@pawl.undo_function
async def stop_job() -> None:
    if job := pawl.undone_progress(str):
        await stop_rendering(job)


@pawl.workflow
async def video(name: str) -> str:
    return await pawl.act_on("render", submit_and_poll, name, pawl.undo(stop_job))


# snippet: retried
@pawl.workflow
@pawl.retried(pawl.backoff(attempts=3, first="1h", max="1d"))
async def insist(card: str) -> str:
    try:
        return await pawl.act_on("charge", charge, card)
    except Declined as e:
        raise pawl.Retry(e) from e


# snippet: agent
@pawl.workflow
async def agent(task: str) -> str:
    messages = [task]
    for _ in range(20):
        reply = await pawl.act_on("model", ask_model, messages, pawl.READ_STEP, pawl.backoff(timeout="2m"))
        if not reply.tool:
            return reply.text
        result = await pawl.act_on("tool", run_tool, reply.tool)
        messages = [*messages, reply.tool, result]
    return "too many rounds"


# end of snippet


def main() -> None:
    @play("saga", trip, unbook)
    def travels() -> None:
        pawl.start(trip.ref("1"), ["flight", "hotel", "car"])

    @play("second card", pay, refund)
    def pays() -> None:
        print(pawl.start(pay.ref("1")).result())

    @play("policy", collect)
    def collects() -> None:
        pawl.start(collect.ref("1"), 2500)

    @play("token", reprice)
    def reprices() -> None:
        pawl.start(reprice.ref("1"), 900).result()

    @play("progress", load)
    def loads() -> None:
        print(pawl.start(load.ref("1"), "rows.csv").result())

    @play("stop job", video, stop_job)
    def renders() -> None:
        run = pawl.start(video.ref("1"), "intro")
        advance("90s")
        run.cancel("enough")

    @play("retried", insist)
    def insists() -> None:
        run = pawl.start(insist.ref("1"), "visa")
        advance("90m")
        run.cancel("enough")

    @play("agent", agent)
    def asks() -> None:
        print(pawl.start(agent.ref("1"), "do I need a coat?").result())
