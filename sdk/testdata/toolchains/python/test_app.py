"""All tests use the same id, on several workers at once."""

from collections.abc import Iterator

import bookings
import pawl
import pytest
from app import app
from fastapi.testclient import TestClient
from pawl.testing import advance


@pytest.fixture(scope="session")
def client() -> Iterator[TestClient]:
    with TestClient(app) as client:
        yield client


@pytest.fixture
def posts(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    paths: list[str] = []

    async def post(path: str, key: str) -> None:
        paths.append(path)

    monkeypatch.setattr(bookings, "post", post)
    return paths


@pytest.mark.parametrize("round", range(4))
def test_a_prompt_withdrawal_is_refunded(client: TestClient, posts: list[str], round: int) -> None:
    client.post("/bookings/test?free=3600000").raise_for_status()
    client.post("/bookings/test/withdrawal").raise_for_status()
    pawl.attach(bookings.booking.ref("test")).result()
    assert posts == ["/charges/test", "/refunds/test"]


@pytest.mark.parametrize(("wait", "path"), [("59m", "/refunds/test"), ("61m", "/fees/test")])
def test_the_deadline_decides(client: TestClient, posts: list[str], virtual_time: None, wait: str, path: str) -> None:
    client.post("/bookings/test?free=3600000").raise_for_status()
    advance(wait)
    client.post("/bookings/test/withdrawal").raise_for_status()
    advance()
    assert posts == ["/charges/test", path]
