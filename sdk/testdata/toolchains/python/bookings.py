"""A booking is charged at once. A withdrawal before the deadline gets a refund, and a later one costs a fee."""

import os
from datetime import timedelta

import httpx2
import pawl

pawl.default_policy(pawl.backoff(timeout="10s"))


async def post(path: str, key: str) -> None:
    async with httpx2.AsyncClient(base_url=os.environ["LEDGER"]) as client:
        (await client.post(path, headers={"Idempotency-Key": key})).raise_for_status()


@pawl.workflow
async def booking(free: int) -> None:
    id, deadline = pawl.workflow_id(), pawl.now() + timedelta(milliseconds=free)
    await pawl.act_on("charge", post, f"/charges/{id}")
    await pawl.receive("withdrawal", bool)
    await pawl.act_on("settle", post, f"/refunds/{id}" if pawl.now() < deadline else f"/fees/{id}")


def book(id: str, free: int) -> None:
    pawl.start(booking.ref(id), free)


def withdraw(id: str) -> None:
    pawl.offer(booking.ref(id), "withdrawal", True)
