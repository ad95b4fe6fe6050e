"""The web application. It has no login: a real one takes the tenant from its own."""

from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Annotated, Any

import pawl
from chat import Budget, Chat, Prompt, turn
from fastapi import Body, FastAPI, Header, HTTPException, Request
from fastapi.responses import FileResponse, JSONResponse, StreamingResponse


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncGenerator[None]:
    pawl.serve(turn, Chat, Budget)
    yield
    await pawl.close()


app = FastAPI(lifespan=lifespan)


@app.get("/")
async def page() -> FileResponse:
    return FileResponse(Path(__file__).with_name("page.html"))


@app.put("/chats/{tenant}/{chat}/turns/{key}", status_code=202)
async def send(tenant: str, chat: str, key: str, prompt: Annotated[str, Body(embed=True)]) -> None:
    id = f"{tenant}/{chat}"
    run = await pawl.start(turn.ref(id), Prompt(id, prompt), new_run=key, labels={"tenant": tenant})
    if not run.began:
        raise HTTPException(409, "the last turn has not ended")


@app.delete("/chats/{tenant}/{chat}/turn", status_code=202)
async def stop(tenant: str, chat: str) -> None:
    await pawl.cancel(turn.ref(f"{tenant}/{chat}"), "stopped by the user")


@app.put("/approvals/{question}", status_code=204)
async def approve(question: str, approved: Annotated[bool, Body(embed=True)]) -> None:
    await pawl.answer(question, approved)


@app.get("/chats/{tenant}/{chat}/history")
async def history(tenant: str, chat: str) -> StreamingResponse:
    return events(tenant, pawl.watch(Chat.ref(f"{tenant}/{chat}").history))


@app.get("/chats/{tenant}/{chat}/turn")
async def follow(
    tenant: str, chat: str, after: str = "", last_event_id: Annotated[str, Header()] = ""
) -> StreamingResponse:
    return events(tenant, pawl.follow(turn.ref(f"{tenant}/{chat}"), last_event_id or after))


def events(tenant: str, stream: pawl.Stream[Any]) -> StreamingResponse:
    return StreamingResponse(pawl.sse(stream, budget=pawl.watch(Budget.ref(tenant).left)), headers=pawl.Events.HEADERS)


@app.exception_handler(pawl.PawlException)
async def failure(_: Request, e: pawl.PawlException) -> JSONResponse:
    return JSONResponse(str(e), 503 if e.code in ("unavailable", "overloaded") else 409)
