"""The services that the snippets call, and the stage on which they run."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

import pawl
from pawl.testing import advance, explore

pawl.default_policy(pawl.backoff(timeout="10s"))


def play(name: str, *hosted: Any) -> Callable[[Callable[[], None]], None]:
    """Runs the decorated scene once, on an engine of its own."""

    def run(scene: Callable[[], None]) -> None:
        def scenario() -> None:
            scene()
            advance(0)

        print("#", name)
        explore(hosted, scenario, failures=0)

    return run


def say_if_canceled(run: pawl.Invocation[Any]) -> None:
    try:
        run.result()
    except pawl.PawlError as e:
        print(e.code)


def saying(verb: str) -> Callable[[object, str], Awaitable[str]]:
    async def action(input: object, key: str) -> str:
        print(verb, input)
        return f"{verb} {input}"

    return action


remind = saying("remind")
lock = saying("lock")
migrate = saying("migrate")
create_server = saying("create")
delete_server = saying("delete")
send_report = saying("report")
charge_month = saying("charge month")
charge_card = saying("charge")
run_tool = saying("run")


class Busy(Exception): ...


async def quote(carrier: str, key: str) -> int:
    return 100 * len(carrier)


async def screen(cents: int, key: str) -> bool:
    return True


class Agency:
    """Has no cars."""

    def __init__(self) -> None:
        self.items: dict[str, str] = {}

    async def book(self, item: str, key: str) -> str:
        if item == "car":
            raise pawl.Failure("no car")
        self.items[key] = item
        print("book", item)
        return item

    async def cancel(self, key: str) -> None:
        print("cancel", self.items[key])


class Bank:
    """Declines one card."""

    async def post(self, card: str, key: str) -> int:
        print("try", card)
        return {"visa": 402, "amex": 200}[card]


agency, bank = Agency(), Bank()


async def copy_batch(file: str, row: int) -> tuple[int, bool]:
    return row + 100, row + 100 < 300


async def submit_and_poll(video: str, key: str) -> str:
    """Stands for an action whose job never ends."""
    await pawl.commit_progress(f"job of {video}")
    raise pawl.Retry("not done", after="1m")


async def save_price(cents: int, token: str) -> None:
    print(f"price {cents} with a token of {len(token)} characters")


async def stop_rendering(job: str) -> None:
    print("stop", job)


@dataclass
class Reply:
    text: str = ""
    tool: str = ""


async def ask_model(messages: list[str], key: str) -> Reply:
    return Reply(tool="weather") if len(messages) == 1 else Reply(text="sunny")


def stream_model(prompt: str, on_word: Callable[[str], None]) -> str:
    on_word(prompt)
    return prompt.upper()


async def complete(prompt: str, key: str) -> str:
    return prompt.upper()
