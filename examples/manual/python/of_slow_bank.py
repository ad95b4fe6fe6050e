"""The snippet of a fake whose requests take time."""

from datetime import datetime, timedelta

import pawl
from pawl.testing import advance, explore

# snippet: slow-request
landings: dict[str, datetime] = {}  # when each charge takes effect, by idempotency key


async def charge(card: str, key: str) -> None:
    landings[key] = pawl.now() + timedelta(seconds=1)
    await advance("1s")


@pawl.undo_function
async def refund(card: str, key: str) -> None:
    if key in landings and landings[key] <= pawl.now():  # a refund that arrives before the charge does nothing
        del landings[key]


# end of snippet


@pawl.workflow
async def sold_out(card: str) -> None:
    await pawl.act_on("charge", charge, card, pawl.undo(refund))
    raise pawl.Failure("sold out")


def main() -> None:
    def scenario() -> None:
        landings.clear()
        pawl.start(sold_out.ref("1"), "visa")
        advance("1h")
        assert not landings, landings

    explore([sold_out, refund], scenario, failures=1, cancels=1, lost_answers=1)
