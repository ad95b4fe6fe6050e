"""An application whose login is a cookie with the name of the user."""

import os
from dataclasses import dataclass

import pawl
import uvicorn
from fastapi import FastAPI, Request
from fastapi.responses import StreamingResponse
from pawl import Events, follow, sse
from starlette.authentication import AuthCredentials, AuthenticationBackend, SimpleUser
from starlette.middleware.authentication import AuthenticationMiddleware


@dataclass
class Sale:
    cents: int


class Till(pawl.Actor):
    def add(self, sale: Sale) -> int:
        if sale.cents < 0:
            raise ValueError("no refunds")
        return sale.cents


class Chat(pawl.Actor):
    messages: pawl.Log[str]

    def say(self, text: str) -> None:
        self.messages.append(text)


class Login(AuthenticationBackend):
    async def authenticate(self, conn):
        if name := conn.cookies.get("user"):
            return AuthCredentials(["admin"] if name == "alice" else []), SimpleUser(name)


app = FastAPI(root_path=os.environ.get("ROOT_PATH", ""))
app.add_middleware(AuthenticationMiddleware, backend=Login())


def identify(scope):
    user = scope["user"]
    if user.is_authenticated:
        return pawl.ConsoleUser(user.display_name, "operator" if "admin" in scope["auth"].scopes else "viewer")


app.mount("/pawl", pawl.web_console(identify))


@app.get("/events")
async def events(request: Request):
    chat, cursor = Chat.ref("ann"), request.headers.get("Last-Event-ID") or request.query_params.get("after")
    return StreamingResponse(sse(follow(chat.messages, cursor)), headers=Events.HEADERS)


pawl.serve(Till, Chat)
uvicorn.run(app, port=int(os.environ["PORT"]), log_level="warning")
