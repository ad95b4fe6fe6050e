"""Async tests, under pytest-asyncio."""

import asyncio
from collections.abc import AsyncIterator

import pawl
import pytest
from billing import Till, invoice
from pawl.testing import advance


@pytest.fixture(autouse=True)
async def service() -> AsyncIterator[None]:
    pawl.serve(Till, invoice)
    await pawl.call(Till.ref("t").add)
    yield
    await pawl.close()


@pytest.mark.parametrize("round", range(2))
async def test_real_time(round: int) -> None:
    await pawl.offer(invoice.ref("1"), "paid", str(round))
    assert await invoice.ref("1")() == str(round)
    assert await pawl.call(Till.ref("t").read) == 1


@pytest.mark.parametrize("round", range(2))
async def test_virtual_time(round: int, virtual_time: None) -> None:
    await asyncio.gather(pawl.start(invoice.ref("1")), pawl.start(invoice.ref("2")))
    await advance("29d")
    await pawl.offer(invoice.ref("1"), "paid", "cash")
    await advance("2d")
    assert [await invoice.ref(id)() for id in "12"] == ["cash", "overdue"]
    assert await pawl.call(Till.ref("t").read) == 1
