"""The services that the recipes call."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from of_tries import check_status
from pawl.testing import advance

effects: list[str] = []
statuses: list[int] = []  # of the next requests; then 200
valid_tokens: set[str] = set()


def partner(verb: str) -> Callable[[str, str], Awaitable[str]]:
    """Returns an action that has its effect in each attempt, even if the status is 503."""

    async def action(text: str, key: str) -> str:
        status = statuses.pop(0) if statuses else 200
        if status // 100 != 4:
            effects.append(f"{verb} {text}")
        check_status(status, "60")
        return "sent"

    return action


ship_to = partner("ship to")
ask_to_log_in = partner("ask to log in:")
mail_transcript = partner("mail")
post_text = partner("post")
send_by_primary = partner("primary")
send_by_fallback = partner("fallback")


async def mail(lines: list[str], key: str) -> None:
    effects.append("mail " + ", ".join(lines))


async def run_model(audio: str, key: str) -> str:
    return f"words of {audio}"


async def copy_changes(account: str, key: str) -> None:
    effects.append(f"copy {account}")
    await advance("5m")


@dataclass
class Grant:
    refresh_token: str
    lifetime_seconds: int = 3600


async def exchange(refresh_token: str) -> Grant:
    """Accepts each refresh token once."""
    check_status(200 if refresh_token in valid_tokens else 400, "")
    valid_tokens.remove(refresh_token)
    valid_tokens.add(refresh_token + "+")
    effects.append("refresh")
    return Grant(refresh_token + "+")


class Vault(dict[str, Grant]):
    async def load(self, account: str) -> Grant:
        return self[account]

    async def compare_and_swap(self, account: str, old: Grant, fresh: Grant) -> None:
        if self[account] == old:
            self[account] = fresh


vault = Vault()
