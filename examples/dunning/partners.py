"""The clients of the mail service and the bank. Both services ignore a request whose key they have seen."""

import asyncio
import json
import os
from dataclasses import dataclass
from urllib.request import Request, urlopen

import pawl


@dataclass
class Letter:
    to: str
    subject: str


@dataclass
class Entry:
    book: str
    cents: int
    payment: str = ""


async def mail(letter: Letter, key: str) -> None:
    await post(key, "/mail", {"to": letter.to, "subject": letter.subject})


async def bank(entry: Entry, key: str) -> None:
    await post(key, f"/bank/{entry.book}", {"cents": entry.cents, "payment": entry.payment})


async def post(key: str, path: str, body: dict[str, object]) -> None:
    data = json.dumps({"invoice": pawl.workflow_id()} | body).encode()
    request = Request(os.environ["PARTNERS"] + path, data, {"Idempotency-Key": key, "Content-Type": "application/json"})
    await asyncio.to_thread(lambda: urlopen(request, timeout=10).close())
