"""The web application. It has no login: a real one takes the tenant from its own."""

from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Annotated

import pawl
from chat import Budget, Chat
from fastapi import Body, FastAPI, Header, Request
from fastapi.responses import FileResponse, JSONResponse, StreamingResponse


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncGenerator[None]:
    pawl.serve(Chat, Budget)
    yield
    await pawl.close()


app = FastAPI(lifespan=lifespan)


@app.get("/")
async def page() -> FileResponse:
    return FileResponse(Path(__file__).with_name("page.html"))


@app.put("/chats/{tenant}/{chat}/turns/{key}", status_code=202)
async def send(tenant: str, chat: str, key: str, prompt: Annotated[str, Body(embed=True)]) -> None:
    with pawl.with_label("tenant", tenant):
        await pawl.start(Chat.ref(f"{tenant}/{chat}").send, prompt, key=key)


@app.delete("/chats/{tenant}/{chat}/turn", status_code=202)
async def stop(tenant: str, chat: str) -> None:
    await pawl.cancel(Chat.ref(f"{tenant}/{chat}"), "stopped by the user")


@app.put("/approvals/{question}", status_code=204)
async def approve(question: str, approved: Annotated[bool, Body(embed=True)]) -> None:
    await pawl.answer(question, approved)


@app.get("/chats/{tenant}/{chat}/events")
async def events(
    tenant: str, chat: str, after: str = "", last_event_id: Annotated[str, Header()] = ""
) -> StreamingResponse:
    actor = Chat.ref(f"{tenant}/{chat}")
    body = pawl.sse(
        pawl.follow(actor.messages, last_event_id or after),
        state=pawl.watch(actor.state),
        budget=pawl.watch(Budget.ref(tenant).left),
    )
    return StreamingResponse(body, headers=pawl.Events.HEADERS)


@app.exception_handler(pawl.PawlException)
async def failure(_: Request, e: pawl.PawlException) -> JSONResponse:
    return JSONResponse(str(e), 503 if e.code in ("unavailable", "overloaded") else 409)
