"""The clients of the mail service and the bank. Both services ignore a request whose key they have seen."""

import asyncio
import json
import os
from urllib.request import Request, urlopen

import pawl


async def mail(to: str, subject: str, key: str) -> None:
    await post(key, "/mail", {"to": to, "subject": subject})


async def bank(book: str, cents: int, payment: str = "", *, key: str) -> None:
    await post(key, f"/bank/{book}", {"cents": cents, "payment": payment})


async def post(key: str, path: str, body: dict[str, object]) -> None:
    data = json.dumps({"invoice": pawl.workflow_id()} | body).encode()
    request = Request(os.environ["PARTNERS"] + path, data, {"Idempotency-Key": key, "Content-Type": "application/json"})
    await asyncio.to_thread(lambda: urlopen(request, timeout=10).close())
