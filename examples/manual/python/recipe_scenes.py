"""Runs the recipes. An exploration fails if it leaves a run parked."""

from collections.abc import Awaitable, Callable
from datetime import timedelta
from typing import Any

import of_recipes as recipes
import pawl
from of_recipes import Post
from pawl.testing import advance, explore
from recipe_partners import Grant, effects, statuses, valid_tokens, vault


def play_recipe(name: str, scene: Callable[[], Awaitable[None]], *hosted: Any) -> None:
    """Plays a scene without failures, and prints its effects after another hour."""

    async def scenario() -> None:
        effects.clear()
        await scene()
        await advance("1h")
        print("; ".join(effects))

    print("#", name)
    explore(hosted, scenario, failures=0)


async def read_status() -> None:
    assert await recipes.on_status("17") is None
    run = await pawl.start(recipes.parcel.ref("17"), "Oslo")
    await advance("1h")
    print(*await recipes.on_status("17") or ())
    await pawl.offer(recipes.parcel.ref("17"), "packed", True)
    await run.aresult()
    print(*await recipes.on_status("17") or ())


async def pause_and_resume() -> None:
    await recipes.on_switch("ann", False, "start")
    await advance("1m")
    await recipes.on_switch("ann", True, "pause")
    await recipes.on_switch("ann", False, "resume")
    await advance("32m")
    await recipes.on_switch("ann", True, "second pause")
    await recipes.on_switch("ann", True, "double click")


async def read_sync_status() -> None:
    await recipes.on_switch("ann", False, "start")
    await advance("10m")
    print(await recipes.on_sync_status("ann"), await recipes.on_sync_status("bo"), sep=", ")
    await recipes.on_switch("ann", True, "pause")
    await advance("1m")
    print(await recipes.on_sync_status("ann"))


async def withdraw_post() -> None:
    at = pawl.now() + timedelta(minutes=30)
    await pawl.start(recipes.publish.ref("p12"), Post("regretted", at))
    print(await recipes.on_edit("p1", Post("stray", at), "c1"))
    await pawl.start(recipes.publish.ref("p1"), Post("kept", at))
    print(await recipes.on_edit("p12", Post("", at, withdrawn=True), "c2"))


async def edit_post() -> None:
    statuses[:] = [429]
    await pawl.start(recipes.publish.ref("p1"), Post("draft", pawl.now() + timedelta(hours=1)))
    print(await recipes.on_edit("p1", Post("later", pawl.now() + timedelta(days=1)), "c1"))
    await advance("2h")
    print(await recipes.on_edit("p1", Post("at once", pawl.now()), "c2"))
    await advance("1s")
    print(await recipes.on_edit("p1", Post("during the post", pawl.now()), "c3"), "with", len(effects), "posts")
    await advance("2d")
    print(await recipes.on_edit("p1", Post("after the post", pawl.now()), "c4"))


async def send_notes() -> None:
    for notes in "abb", "c":
        for note in notes:
            await recipes.on_note("ann@example.org", note, note)
        await advance("10m")


async def log_in_and_revoke() -> None:
    for login_id in "first", "second":
        valid_tokens.add(login_id)
        vault["ann"] = Grant(login_id)
        await recipes.on_login("ann", login_id)
        await advance("45m")
        valid_tokens.clear()
        await advance("1h")


async def click_twice() -> None:
    statuses[:] = [401, 429]
    print(await recipes.on_announce("a1", "Hello"), await recipes.on_announce("a1", "Hello"))


async def post_in_an_outage() -> None:
    statuses[:] = [503]
    print(await recipes.on_announce("a1", "Hello"))


async def send_alerts() -> None:
    statuses[:] = [429, 200, 400, 200, 429, 429, 429]
    for text in "accepted", "rejected", "throttled":
        await recipes.on_alert(text, text)
        await advance("1h")


async def sends_nothing_twice() -> None:
    effects.clear()
    statuses[:] = [429]
    await recipes.on_announce("a1", "Hello")
    assert len(effects) <= 1, effects
    effects.clear()
    await recipes.on_alert("a1", "fire")
    await advance("1h")
    assert len(effects) <= 1, effects


def main() -> None:
    play_recipe("status", read_status, recipes.parcel)
    play_recipe("pausable sync", pause_and_resume, recipes.connector, recipes.sync_loop)
    play_recipe("sync status", read_sync_status, recipes.connector, recipes.sync_loop)
    play_recipe("withdrawn post", withdraw_post, recipes.publish)
    play_recipe("scheduled post", edit_post, recipes.publish)
    play_recipe("debounce", send_notes, recipes.digest)
    play_recipe("token refresh", log_in_and_revoke, recipes.keep_fresh)
    play_recipe("at most once", click_twice, recipes.announce)
    print("# unconfirmed")
    explore([recipes.announce], post_in_an_outage, failures=0)
    play_recipe("special machine", lambda: recipes.on_recording("e1", "intro.mp3"), recipes.episode, recipes.transcribe)
    play_recipe("fallback", send_alerts, recipes.alert)
    explore([recipes.announce, recipes.alert], sends_nothing_twice, failures=1, lost_answers=1)
