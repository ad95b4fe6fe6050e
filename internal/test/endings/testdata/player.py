"""The player in Python. See ../doc.go."""

import dataclasses
import os
import time
import urllib.error
import urllib.request

import frameworks
import pawl
import psycopg_pool
import pydantic_ai
from pawl.agents import tool_key

pawl.default_policy(pawl.backoff(max="2ms", timeout="5s"))

pool = psycopg_pool.ConnectionPool(os.environ["DATABASE"], open=True)
locked_out = psycopg_pool.NullConnectionPool(os.environ["LOCKED_OUT"], open=True)
databases = {"transact": pawl.Database(pool), "locked out": pawl.Database(locked_out)}


class Declined(pawl.Failure): ...


class Stored(Declined):
    holds_for_key = True


class Selected(Exception): ...


def post(verb, order="", key="", timeout=None):
    with urllib.request.urlopen(f"{os.environ['BANK']}/{verb}?order={order}&key={key}", b"", timeout) as response:
        return response.read().decode()


@pawl.undo_function
def release(order):
    post("release", order, pawl.action_key())


@pawl.undo_function
def refund(order):
    post("refund", order, pawl.action_key())


def charge(order, key, tx=None) -> str:
    match post("charge", order, key).split():
        case ["declined"]:
            raise Declined("declined")
        case ["stored"]:
            raise Stored("declined")
        case ["bug"]:
            len(None)
        case ["hang"]:
            while not pawl.cancelled():
                time.sleep(0.05)
        case ["network"]:
            post("drop")
        case ["time-out"]:
            post("hang", timeout=0.01)
        case ["wait"]:
            raise pawl.Retry("busy", after="1ms")
        case ["busy", seconds]:
            post("429", key=seconds)
        case ["not-done", *seconds]:
            try:
                post("429", key="".join(seconds))
            except urllib.error.HTTPError as e:
                raise pawl.NotDone(e) from e
        case ["selected"]:
            raise Selected("selected")
        case ["unknown"]:
            post("503")
        case ["signal"]:
            raise pydantic_ai.ModelRetry("ask again")
        case ["misuse"]:
            pawl.act("inner", lambda _: None)
        case ["sql", state]:
            with pool.connection() as connection:
                (tx or connection).execute("SELECT fail(%s)", [state])
    return "paid"


def charge_in(tx, order) -> str:
    return charge(order, tx.execute("SELECT key FROM pawl_transactions WHERE result = 'open'").fetchone()[0], tx)


@dataclasses.dataclass
class Receipt:
    id: str
    cents: int


def charge_for_receipt(order: str, key: str) -> Receipt:
    return Receipt(charge(order, key), 99)


async def pay(place, catches, attempts, first, no_undo, key_life, at_most_once):
    policy = pawl.backoff(
        attempts=attempts or None,
        first=f"{first}ms",
        timeout="20ms" if place == "blocking" else None,
        on=Selected,
        key_life=f"{key_life}ms" if key_life else None,
    )
    order, options = pawl.workflow_id(), [policy] if no_undo else [policy, pawl.undo(refund)]
    if at_most_once:
        options.append(pawl.AT_MOST_ONCE)
    if place in ("action", "blocking"):
        return await pawl.act_on("charge", charge, order, *options)
    if place == "keyless":
        return await pawl.act_on("charge", lambda order, key: charge(order, ""), order, *options)
    if place == "receipt":
        return (await pawl.act_on("charge", charge_for_receipt, order, policy)).id
    if place in databases:
        return await databases[place].transact_on("charge", charge_in, order, *options)
    settings = {"tool_policy": policy, "at_most_once": ["pay"] if at_most_once else []}
    return await getattr(frameworks, f"with_{place}")(lambda: charge(order, tool_key()), catches, settings)


@pawl.workflow
async def order(input: dict) -> str:
    await pawl.act_on("reserve", lambda id, key: post("reserve", id, key), pawl.workflow_id(), pawl.undo(release))
    try:
        return await pay(**input)
    except Exception as e:
        if not input["catches"]:
            raise
        return "refused" if pawl.is_refusal(e) else "in doubt" if pawl.outcome_unknown(e) else "failed"


pawl.serve(order, release, refund)
print("the player is ready", flush=True)
pawl.wait()
