"""The snippets of docs/recipes.md."""

from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime

import pawl
import recipe_partners as partners
from of_tries import Rejected
from recipe_partners import vault


# snippet: status
@pawl.workflow
async def parcel(address: str) -> None:
    pawl.set_label("stage", "packing")
    await pawl.receive("packed", bool)
    pawl.set_label("stage", "shipping")
    await pawl.act_on("ship", partners.ship_to, address)


async def on_status(id: str) -> tuple[str, str] | None:
    runs = await parcel.aruns(id=id)
    return (runs[0].status, runs[0].labels.get("stage", "")) if runs else None


# snippet: pausable-sync
@pawl.workflow
async def connector(paused: bool) -> None:
    pause = await pawl.ask("pause", bool)
    if not paused:
        child = pawl.delegate("sync", sync_loop.ref(pawl.uuid()), pawl.workflow_id())
        first = await pawl.any_of([pause, child])
        if first.question is child:
            return await child.aresult()  # the sync failed
    return pawl.tail(connector, await pause.aresult())


@pawl.workflow
async def sync_loop(account: str) -> None:
    pawl.set_label("account", account)
    await pawl.act_on("copy", partners.copy_changes, account, pawl.REPEAT_STEP, pawl.backoff(timeout="1h"))
    await pawl.sleep("interval", "15m")
    return pawl.tail(sync_loop, account)


async def on_switch(account: str, paused: bool, click_id: str) -> None:
    await pawl.offer(connector.ref(account), "pause", paused, key=click_id, or_start=(True,), next_run=True)


async def on_sync_status(account: str) -> str:
    runs = await sync_loop.aruns(labels={"account": account}, limit=1)
    return runs[0].status if runs else "not started"


# snippet: scheduled-post
@dataclass
class Post:
    text: str
    at: datetime  # with a time zone
    withdrawn: bool = False


@pawl.workflow
async def publish(post: Post) -> str:
    edit = await pawl.ask("edit", Post)
    first = await pawl.any_of([edit, await pawl.timer("due", post.at)])
    if first.question is edit:
        edited = await edit.aresult()
        await edit.reply("saved")
        if edited.withdrawn:
            return "withdrawn"
        return pawl.tail(publish, edited)
    await pawl.refuse_requests("edit")
    return await pawl.act_on("post", partners.post_text, post.text, pawl.AT_MOST_ONCE, pawl.backoff(timeout="10s"))


async def on_edit(id: str, post: Post, click_id: str) -> str:
    if not await publish.aruns(id=id):
        return "not found"
    try:
        return await pawl.arequest(publish.ref(id), "edit", post, str, key=click_id, timeout="10s")
    except pawl.PawlError as e:
        if e.code != "not_found":
            raise
        return "too late"


# snippet: debounce
@pawl.workflow
async def digest(email: str) -> None:
    notes = await pawl.receive_batch("note", str, most=100, quiet="5m", longest="1h")
    await pawl.act_on("mail", partners.mail, [email, *notes])


async def on_note(email: str, note: str, note_id: str) -> None:
    await pawl.offer(digest.ref(email), "note", note, key=note_id, or_start=(email,), next_run=True)


# snippet: token-refresh
@pawl.workflow
async def keep_fresh(wait_seconds: int) -> str:
    account = pawl.workflow_id()
    with suppress(pawl.Expired):
        await pawl.receive("login", bool, within=wait_seconds)
    try:
        lifetime = await pawl.act_on("refresh", refresh, account, pawl.REPEAT_STEP)
    except Exception as e:
        if not isinstance(e, Rejected) and not pawl.outcome_unknown(e):
            raise
        return await pawl.act_on("mail", partners.ask_to_log_in, account)
    return pawl.tail(keep_fresh, lifetime // 2)


async def refresh(account: str, key: str) -> int:
    old = await vault.load(account)
    fresh = await partners.exchange(old.refresh_token)
    await vault.compare_and_swap(account, old, fresh)
    return fresh.lifetime_seconds


async def on_login(account: str, login_id: str) -> None:  # the vault has the new tokens
    await pawl.offer(keep_fresh.ref(account), "login", True, key=login_id, or_start=(60,), next_run=True)


# snippet: at-most-once
@pawl.workflow
async def announce(text: str) -> str:
    try:
        return await pawl.act_on("post", partners.post_text, text, pawl.AT_MOST_ONCE, pawl.backoff(timeout="10s"))
    except Exception as e:
        if not pawl.outcome_unknown(e):
            raise
        return "unconfirmed"  # the post may or may not be online


async def on_announce(id: str, text: str) -> str:
    run = await pawl.start(announce.ref(id), text)
    return await run.aresult()


# snippet: special-machine
@pawl.workflow
async def episode(audio: str) -> None:  # serve on the ordinary machines
    transcript = await pawl.delegate("transcribe", transcribe.ref(pawl.unique_id()), audio).aresult()
    await pawl.act_on("mail", partners.mail_transcript, transcript)


@pawl.workflow
async def transcribe(audio: str) -> str:  # serve only on those with a GPU
    gpus = pawl.Limit("gpus", at_once=2)
    return await pawl.act_on("model", partners.run_model, audio, gpus, pawl.READ_STEP, pawl.backoff(timeout="1h"))


async def on_recording(id: str, audio: str) -> None:
    await pawl.start(episode.ref(id), audio)


# snippet: fallback
@pawl.workflow
async def alert(text: str) -> str:
    try:
        policy = pawl.backoff(attempts=3, timeout="10s")
        return await pawl.act_on("primary", partners.send_by_primary, text, pawl.AT_MOST_ONCE, policy)
    except Exception as e:
        if pawl.outcome_unknown(e):
            raise
    return await pawl.act_on(
        "fallback", partners.send_by_fallback, text, pawl.AT_MOST_ONCE, pawl.backoff(timeout="10s")
    )


async def on_alert(id: str, text: str) -> None:
    await pawl.start(alert.ref(id), text)


# end of snippet
