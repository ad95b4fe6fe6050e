"""An application on the published client for Python, with cases that check Pawl against that client.

GET /cases returns their names. POST /cases/NAME runs one case, and answers 200, or 500 with the failure.
"""

import asyncio
import datetime
import inspect
import itertools
import json
import os
import socket
import sys
import traceback

import httpx
import hypercorn
import hypercorn.asyncio
import kar
from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse, PlainTextResponse, Response

PORT, RUNTIME = int(os.environ["KAR_APP_PORT"]), int(os.environ["KAR_RUNTIME_PORT"])
SERVICE = "python"
LEFT = 5  # the exit code after a shutdown; the Go test expects it

# The client prepares TLS for each request, although it does not use TLS. Without certificates this is fast.
os.environ.update(SSL_CERT_FILE="", SSL_CERT_DIR=os.devnull)


async def witness(method, path, **options):
    """Sends a request to the witness, a server in the Go test that records events."""
    async with httpx.AsyncClient(base_url=os.environ["WITNESS"], timeout=60) as client:
        return (await client.request(method, path, **options)).raise_for_status()


async def notes(name, count):
    return (await witness("GET", f"/notes/{name}?count={count}")).json()


class Person(kar.KarActor):
    """An actor with a name in memory."""

    name = None

    def set_name(self, first, last=None):
        self.name = f"{first} {last}"

    def get_name(self):
        return self.name

    def rename(self, first, last=None):
        return kar.actor_encode_tail_call(self, "set_name", first, last=last)

    async def rename_releasing(self, first, last=None):
        return kar.actor_encode_tail_call_releasing_lock(self, "set_name", first, last=last)

    def rename_other(self, other, first, last=None):
        return kar.actor_encode_tail_call(kar.actor_proxy("Person", other), "set_name", first, last=last)

    async def ask(self, other, method, *args, **named):
        """Calls another actor, which may call back."""
        return await kar.actor_call(self, kar.actor_proxy("Person", other), method, *args, **named)

    async def hear(self, *args, **named):
        await witness("POST", f"/note/{self.id}", json=[args, named])

    async def subscribe(self, topic):
        return await kar.events_create_subscription(self, "hear", topic)


cases = {}
ids = itertools.count(1)  # the client accepts only numbers


def case(run):
    cases["python/" + run.__name__] = run
    return run


def person():
    return kar.actor_proxy("Person", next(ids))


def equal(got, want):
    if got != want:
        raise AssertionError(f"{got!r}, want {want!r}")


@case
async def named_arguments():
    for call in kar.actor_call, kar.actor_root_call, kar.actor_async_call:
        a = person()
        equal(await call(a, "set_name", "Ann", last="Lee"), "")
        equal(await call(a, "get_name"), "Ann Lee")


@case
async def nested_calls():
    a, b = person(), person()
    await kar.actor_call(a, "ask", b.id, "ask", a.id, "set_name", "Ann", last="Lee")
    equal(await kar.actor_call(a, "get_name"), "Ann Lee")
    equal(await kar.actor_call(b, a, "get_name"), "Ann Lee")  # b runs nothing


@case
async def tail_calls():
    for method in "rename", "rename_releasing":
        a = person()
        equal(await kar.actor_call(a, method, "Ann", last="Lee"), "")
        equal(await kar.actor_call(a, "get_name"), "Ann Lee")
    a, b = person(), person()
    await kar.actor_call(a, "rename_other", b.id, "Bob", last="Ray")
    equal(await kar.actor_call(b, "get_name"), "Bob Ray")


@case
async def errors():
    a = person()
    stack = await kar.actor_call(a, "set_name")  # the client returns it
    assert "missing 1 required positional argument: 'first'" in stack, stack
    try:
        await kar.actor_call(a, "missing")
    except httpx.HTTPStatusError as err:
        equal(err.response.status_code, 404)
        equal(err.response.text, f"no missing in actor with type Person and id {a.id}")
    else:
        raise AssertionError("a method that is missing was called")


@case
async def removed_actor():
    a = person()
    await kar.actor_call(a, "set_name", "Ann")
    equal(await kar.actor_remove(a), "OK")
    equal(await kar.actor_call(a, "get_name"), "")  # it has no name in memory


@case
async def reminders():
    a, now = person(), datetime.datetime.now().astimezone()
    soon = {"id": "soon", "target_time": now.isoformat(), "period": "1h"}
    await kar.actor_schedule_reminder(a, "hear", soon, 1, two=[2])
    equal(await notes(a.id, 1), [[[1], {"two": [2]}]])
    [listed] = await kar.actor_get_reminder(a)
    equal(listed, await kar.actor_get_reminder(a, "soon"))
    equal([listed["Actor"], listed["id"], listed["path"]], [{"Type": "Person", "ID": str(a.id)}, "soon", "/hear"])
    equal(await kar.actor_cancel_reminder(a, "soon"), "1")
    equal(await kar.actor_cancel_reminder(a), "0")
    equal(await kar.actor_get_reminder(a, "soon"), None)


@case
async def events():
    a = person()
    equal((await kar.events_create_topic("news")).status_code, 201)
    equal(await kar.events_create_topic("news"), "Already existed")
    equal(await kar.actor_call(a, "subscribe", "news"), "")
    equal(await kar.actor_call(a, "subscribe", "news"), "OK")
    [listed] = await kar.events_get_subscription(a)
    equal(listed, await kar.events_get_subscription(a, "news"))
    equal([listed["actor"], listed["id"], listed["topic"]], [{"Type": "Person", "ID": str(a.id)}, "news", "news"])
    equal(await kar.events_publish("news", json.dumps({"n": 1})), "OK")
    equal(await notes(a.id, 1), [[[{"n": 1}], {}]])
    equal(await kar.events_cancel_subscription(a, "news"), "1")
    equal(await kar.events_get_subscription(a), [])
    equal(await kar.events_delete_topic("news"), "OK")


@case
async def state():
    a = person()
    equal((await kar.actor_state_get(a, "k")).content, b"")  # the client's value for none is its response
    equal((await kar.actor_state_set(a, "k", {"deep": 1})).status_code, 201)
    equal((await kar.actor_state_set(a, "k", {"deep": 2})).status_code, 204)
    equal(await kar.actor_state_get(a, "k"), {"deep": 2})
    equal(await kar.actor_state_set_multiple(a, {"k": 1, "l": 2, "m": 3}), 2)
    equal(await kar.actor_state_update(a, {"updates": {"n": 4}, "removals": ["m"]}), {"added": 1, "removed": 1})
    equal(await kar.actor_state_get_all(a), {"k": 1, "l": 2, "n": 4})
    equal(await kar.actor_state_remove_some(a, ["l", "none"]), 1)
    equal(await kar.actor_state_remove(a, "k"), "1")
    equal([await kar.actor_state_contains(a, k) for k in "kn"], [False, True])
    equal(await kar.actor_state_remove_all(a), "1")


@case
async def submaps():
    a = person()
    equal((await kar.actor_state_submap_get(a, "m", "x")).content, b"")
    equal((await kar.actor_state_submap_set(a, "m", "x", 1)).status_code, 201)
    equal(await kar.actor_state_submap_get(a, "m", "x"), 1)
    equal(await kar.actor_state_submap_set_multiple(a, "m", {"x": 2, "y": 3, "z": 4}), 2)
    equal(await kar.actor_state_submap_get_all(a, "m"), {"x": 2, "y": 3, "z": 4})
    equal(await kar.actor_state_submap_remove_some(a, "m", ["z", "none"]), 1)
    equal(await kar.actor_state_submap_keys(a, "m"), ["x", "y"])
    equal(await kar.actor_state_submap_size(a, "m"), 2)
    equal(await kar.actor_state_submap_remove(a, "m", "x"), "1")
    equal([await kar.actor_state_submap_contains(a, "m", k) for k in "xy"], [False, True])
    equal(await kar.actor_state_submap_remove_all(a, "m"), 1)


@case
async def services():
    for call in kar.call, kar.async_call:
        equal(await call(SERVICE, "text", "you"), "hello you")
        equal(await call(SERVICE, "json", "you"), {"hello": "you"})
        equal((await call(SERVICE, "bare", "you")).text, "hello you")  # without a content type
    equal((await kar.base_call(SERVICE, "text", "you")).text, "hello you")
    for method in "POST", "PUT", "GET", "DELETE":
        equal(await kar.invoke(SERVICE, "verb", {"method": method}), method)
    equal((await kar.invoke(SERVICE, "bare", {"method": "HEAD"})).status_code, 200)
    equal(await kar.tell(SERVICE, "told", "you"), "OK")
    equal(await notes("told", 1), ["you"])


@case
async def application():
    """Calls the functions of the client that send requests to an application, not to its runtime."""
    equal((await kar.test_server_health("127.0.0.1", PORT)).text, "Peachy Keen!")
    equal([(await kar.test_actor_head("127.0.0.1", PORT, t)).status_code for t in ("Person", "Nobody")], [200, 404])


@case
async def every_function():
    source = inspect.getsource(sys.modules[__name__])
    equal([name for name in kar.__all__ if f"kar.{name}" not in source], [])


app, left = FastAPI(), asyncio.Event()


@app.post("/text")
async def as_text(request: Request):
    return PlainTextResponse(b"hello " + await request.body())


@app.post("/json")
async def as_json(request: Request):
    return {"hello": (await request.body()).decode()}


@app.head("/bare")
@app.post("/bare")
async def as_bytes(request: Request):
    return Response(b"hello " + await request.body())


@app.post("/told")
async def told(request: Request):
    await witness("POST", "/note/told", json=(await request.body()).decode())


@app.api_route("/verb", methods=["POST", "PUT", "GET", "DELETE"])
async def verb(request: Request):
    return JSONResponse(request.method)


@app.get("/cases")
async def names():
    return list(cases)


@app.post("/cases/{name:path}")
async def run(name: str):
    try:
        await cases[name]()
    except Exception:
        return PlainTextResponse(traceback.format_exc(), 500)


@app.post("/shutdown")
async def shutdown():
    """Shuts the runtime down, and then ends this process."""
    runtime, _ = await asyncio.open_connection("127.0.0.1", RUNTIME)
    equal(await kar.shutdown(), "OK")
    await runtime.read()  # until the runtime has ended
    left.set()


async def main():
    listener = socket.create_server(("127.0.0.1", PORT))
    config = hypercorn.Config()
    config.bind = [f"fd://{listener.fileno()}"]
    print("ready", json.dumps({"pid": os.getpid(), "app": PORT, "runtime": RUNTIME}), flush=True)
    await hypercorn.asyncio.serve(kar.actor_runtime([Person], app), config, shutdown_trigger=left.wait)


if __name__ == "__main__":
    asyncio.run(main())
    sys.exit(LEFT)
