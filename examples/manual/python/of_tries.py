"""The snippets about the answers of partners."""

from datetime import timedelta
from typing import Any

import pawl
from of_actions import Declined
from stand_ins import play


# snippet: statuses
class Rejected(pawl.Failure): ...


def check_status(status: int, retry_after: str) -> None:
    if 200 <= status < 300:
        return
    text = f"status {status} from the partner"
    if status == 402:
        raise Declined(text)
    if status in (400, 422):
        raise Rejected(text)
    if status in (401, 403, 429):
        seconds = int(retry_after) if retry_after.isdecimal() else 0
        raise pawl.NotDone(text, after=min(seconds, 3600))
    raise RuntimeError(text)  # such as 409 or 503: it may have happened


# snippet: not-done
async def send_post(text: str, key: str) -> str:
    status = await network.post(text)
    if status in (401, 429):
        raise pawl.NotDone(f"status {status}")  # certainly no effect: Pawl retries
    if status == 400:
        raise Rejected("the text is invalid")  # a declared error: no retry
    if status != 200:
        raise RuntimeError(f"status {status}")  # the request may have taken effect
    return "posted"


# end of snippet


@pawl.workflow
async def share(text: str) -> str:
    return await pawl.act_on("post", send_post, text, pawl.AT_MOST_ONCE)


class Network:
    script: list[int]  # the statuses of the next requests

    async def post(self, text: str) -> int:
        return self.script.pop(0)


network = Network()


async def mail(retry_after: str, key: str) -> None:
    check_status(await network.post(""), retry_after)


@pawl.workflow
async def notify(retry_after: str) -> str:
    """Has the policy of the tutorials' mail."""
    began = pawl.now()
    try:
        await pawl.act_on("mail", mail, retry_after, pawl.backoff(attempts=8, first="1m", max="1h"))
    except Declined:
        return "declined"
    except Rejected:
        return "rejected"
    except Exception as e:
        if not pawl.outcome_unknown(e):
            raise
        raise pawl.Failure("in doubt") from None
    return "sent after an hour or more" if pawl.now() - began >= timedelta(hours=1) else "sent"


def answer(flow: pawl.Workflow[[str], Any], text: str, *statuses: int) -> None:
    name = " ".join(map(str, statuses))
    network.script = list(statuses)
    try:
        print(f"{name}:", pawl.start(flow.ref(name), text).result())
    except Exception as e:
        if not pawl.outcome_unknown(e):
            raise
        print(f"{name}:", e)


def main() -> None:
    @play("statuses", notify)
    def sorts() -> None:
        for statuses in [201], [400], [401, 403, 429, 422], [409, 400], [500, 400], [503, 402], [409, 503, 200]:
            answer(notify, "", *statuses)
        answer(notify, "Fri, 31 Dec 1999 23:59:59 GMT", 429, 204)
        answer(notify, "3600", 429, 200)
        answer(notify, "1", 429, 429, 429, 429, 429, 429, 429, 200)

    @play("not done", share)
    def shares() -> None:
        answer(share, "Hello", 401, 429, 200)
