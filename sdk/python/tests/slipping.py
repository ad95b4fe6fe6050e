"""Functions for workflows. A line that ends with the name of a slip must be named, and no other line."""

import asyncio
import contextlib
import datetime as dates
import logging
import random
import secrets
import socket
import sqlite3
import threading
import time
import urllib.request
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import datetime
from datetime import datetime as Moment
from time import monotonic

import pawl

partner = ("127.0.0.1", 0)  # the test sets its server
log = logging.getLogger("shop")
REGIONS = {"north", "south"}


@dataclass
class Ticket:
    id: uuid.UUID = field(default_factory=uuid.uuid4)


@dataclass
class Basket:
    tags: set[str]
    sizes: set[int]


def echo(text: str, key: str) -> str:
    return text


def unseen(function: Callable[..., object]) -> Callable[..., object]:
    """Only running code shows what its caller calls."""
    return function


def stamp() -> str:
    return Moment.now(dates.UTC).isoformat()  # clock


def post() -> None:
    urllib.request.urlopen(f"http://127.0.0.1:{partner[1]}").close()  # http


def clock_in_an_input() -> None:
    pawl.act_on("note", echo, stamp())


def clock_by_other_imports() -> None:
    from time import time_ns as nanos

    dates.datetime.now(dates.UTC)  # clock
    monotonic()  # clock
    nanos()  # clock
    time.gmtime()  # clock


async def clock_behind_a_value() -> None:
    unseen(datetime.now)()  # clock
    await pawl.sleep("pause", "1h")
    unseen(time.time)()  # clock
    unseen(dates.date.today)()  # clock


def clock_with_a_comment_that_does_not_count() -> None:
    # pawl:ignore
    time.time()  # clock
    time.time()  # pawl:ignore only for its own line
    time.time()  # clock


def random_values() -> None:
    random.choice("ab")  # random
    secrets.token_hex()  # random
    random.Random()  # random


def random_behind_a_value() -> None:
    unseen(random.random)()  # random
    unseen(random.randint)(1, 6)  # random


def uuid_in_an_input() -> None:
    pawl.act_on("note", echo, str(uuid.uuid4()))  # uuid


def uuid_as_a_default() -> None:
    Ticket()  # uuid


def order_of_sets() -> None:
    names = set("abc") - {"b"}
    for name in names:  # order
        pawl.act_on("greet", echo, name)
    pawl.act_on("note", echo, ",".join(REGIONS))  # order
    pack(Basket({"gift"}, {1}))


def pack(basket: Basket) -> None:
    pawl.act_on("tags", echo, str([tag.upper() for tag in basket.tags]))  # order
    pawl.act_on("sizes", echo, str(list(basket.sizes)))


async def timer_of_asyncio() -> None:
    await asyncio.sleep(3600)  # timer


def timer_behind_a_value() -> None:
    unseen(time.sleep)(0.001)  # timer


async def thread_of_asyncio() -> None:
    await asyncio.to_thread(int)  # thread


def thread_and_pool() -> None:
    threading.Thread(target=int).start()  # thread
    with ThreadPoolExecutor() as pool:
        pool.submit(int)  # thread


def http_in_a_helper() -> None:
    post()


def http_by_a_socket() -> None:
    unseen(socket.create_connection)(partner).close()  # http


async def http_in_a_task() -> None:
    [(_, writer)] = await asyncio.gather(asyncio.open_connection(*partner))  # http
    writer.close()


def database_query() -> None:
    with contextlib.closing(sqlite3.connect(":memory:")) as connection:
        connection.execute("SELECT 1")  # database


async def repeatable() -> None:
    def slip(key: str) -> str:
        post()
        return f"{stamp()} {uuid.uuid4()} {random.random()}"

    began = time.monotonic()  # pawl:ignore only for the log
    await pawl.act("plain", slip)
    await pawl.act("thread", lambda key: asyncio.to_thread(slip, key), returns=str)
    await asyncio.sleep(0)
    dice = random.Random(pawl.random())
    await pawl.act_on("values", echo, f"{pawl.now()} {pawl.uuid()} {dice.randint(1, 6)} {dice.random()}")
    await asyncio.gather(*(pawl.act_on("greet", echo, name) for name in sorted(name.upper() for name in REGIONS)))
    for region in REGIONS:
        log.warning("%s %s", region, time.gmtime(0))
    # pawl:ignore only for the log
    log.warning("took %s", time.monotonic() - began)
