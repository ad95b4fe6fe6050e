"""The application of test_drain. As a program it is the old process, which prints its events and gets its gates opened by lines."""

import asyncio
import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator

import pawl

WHERE = "old" if __name__ == "__main__" else "new"
events: list[str] = []  # of both processes; each one opens the gate of its name
_gates: dict[str, threading.Event] = {}


def gate(name: str) -> threading.Event:
    return _gates.setdefault(name, threading.Event())


def note(event: str) -> None:
    if WHERE == "old":
        os.write(1, f"{event}\n".encode())
    events.append(event)
    gate(event).set()


def work(name: str, until: str = "") -> Callable[[str], None]:
    def action(_key: str) -> None:
        note(f"{name} on {WHERE}")
        if until:
            gate(until).wait()

    return action


def async_work(name: str, until: str = ""):
    return lambda key: asyncio.to_thread(work(name, until), key)


@contextlib.contextmanager
def watched() -> Iterator[str]:
    """Yields the id of the run, whose code must see no error of the drain."""
    who = pawl.current().actor.partition("/")[2]
    try:
        yield who
    except Exception:
        note(f"{who} catches an error")
        raise


def steps(who: str, until: str, *actor: pawl.Actor) -> None:
    pawl.act(*actor, "first", work(f"first of {who}", until))
    pawl.act(*actor, "second", work(f"second of {who}"))


async def async_steps(who: str, until: str, *actor: pawl.Actor) -> None:
    await pawl.act(*actor, "first", async_work(f"first of {who}", until))
    await pawl.act(*actor, "second", async_work(f"second of {who}"))


def define():
    """Returns the types."""

    class Desk(pawl.Actor):
        """Only the new process hosts it."""

        def hold(self, until: str) -> None:
            note(f"call of {self.id}")
            gate(until).wait()

    class Meter(pawl.Actor):
        def where(self) -> str:
            return WHERE

        def step(self) -> str:
            steps(self.id, "step", self)
            return WHERE

        async def async_step(self) -> str:
            await async_steps(self.id, "step", self)
            return WHERE

    @pawl.workflow
    def order(until: str) -> str:
        with watched() as who:
            try:
                if "calling" in who:
                    Desk.ref(who).hold(until)
                elif "cleaning" in who:
                    with pawl.clean_up():
                        Desk.ref(who).hold(until)
                else:
                    steps(who, until)
            finally:
                with pawl.clean_up():
                    pawl.act("last", work(f"last of {who}"))
        return WHERE

    @pawl.workflow
    async def async_order(until: str) -> str:
        with watched() as who:
            try:
                if "branching" in who:
                    await asyncio.gather(pawl.call(Desk.ref(who).hold, until), async_steps(who, "step"))
                elif "cleaning" in who:
                    with pawl.clean_up():
                        await pawl.call(Desk.ref(who).hold, until)
                else:
                    await async_steps(who, until)
            finally:
                with pawl.clean_up():
                    await pawl.act("last", async_work(f"last of {who}"))
        return WHERE

    return Desk, Meter, order, async_order


def open_gates() -> None:
    while lines := os.read(0, 100).decode():  # a file would keep a lock while the interpreter ends
        for name in lines.split():
            gate(name).set()


if WHERE == "old":
    signal.signal(signal.SIGTERM, lambda *_: gate("terminated").set())
    threading.Thread(target=open_gates, daemon=True).start()
    pawl.serve(*define()[1:])
    note("ready")
    # Another thread may receive the signal, whose handler needs this one awake.
    while not gate("terminated").wait(0.05):
        pass
    pawl.close("5m")
