"""The routes are async, and call plain functions."""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import bookings
import pawl
from fastapi import FastAPI


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncIterator[None]:
    pawl.serve(bookings.booking)
    yield
    await pawl.close()


pawl.connect(os.environ["PAWL_ENGINE"])
app = FastAPI(lifespan=lifespan)


@app.post("/bookings/{id}")
async def book(id: str, free: int) -> None:
    bookings.book(id, free)


@app.post("/bookings/{id}/withdrawal")
async def withdraw(id: str) -> None:
    bookings.withdraw(id)
