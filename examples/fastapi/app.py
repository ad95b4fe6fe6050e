"""Tickets for shows: no seat is sold twice, and a reservation that is not paid expires."""

from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager
from datetime import timedelta
from typing import Literal

import pawl
from fastapi import FastAPI, Request
from fastapi.responses import JSONResponse
from pydantic import RootModel


class Conflict(pawl.Failure): ...


class Seats(RootModel[dict[str, Literal["held", "paid"]]]): ...


class Show(pawl.Actor):
    seats: dict[str, Literal["held", "paid"]] = {}

    async def hold(self, seat: str) -> None:
        if seat in self.seats:
            raise Conflict(f"{seat} is taken")
        self.seats[seat] = "held"
        pawl.later(timedelta(minutes=15), self.expire, seat)

    def pay(self, seat: str) -> None:
        if seat not in self.seats:
            raise Conflict(f"{seat} is not held")
        self.seats[seat] = "paid"

    async def expire(self, seat: str) -> None:
        if self.seats.get(seat) == "held":
            del self.seats[seat]

    @pawl.read_only
    async def list(self) -> Seats:
        return Seats(self.seats)


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncGenerator[None, None]:
    pawl.serve(Show)
    yield
    await pawl.close()


app = FastAPI(lifespan=lifespan)


@app.get("/shows/{show}")
async def seats(show: str) -> Seats:
    return await Show.ref(show).list()


@app.put("/shows/{show}/{seat}", status_code=204)
async def hold(show: str, seat: str) -> None:
    await Show.ref(show).hold(seat)


@app.put("/shows/{show}/{seat}/payment", status_code=204)
def pay(show: str, seat: str) -> None:  # a plain handler calls a plain method
    Show.ref(show).pay(seat)


@app.exception_handler(Conflict)
async def conflict(_: Request, e: Conflict) -> JSONResponse:
    return JSONResponse(str(e), 409)
