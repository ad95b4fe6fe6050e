"""A next release is rehearsed on open runs, while the present release hosts them."""

import asyncio
import contextlib
import datetime
import os
import subprocess
import tempfile
import threading
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import pawl
from pawl import act_on, receive, workflow
from test_replay import do, plain_do, world

suspended = threading.Semaphore(0)


class Prices(pawl.Actor):
    @pawl.read_only
    def of(self, item: int) -> int:
        return 100 * item


def release(function: Callable[[int], Any]) -> Any:
    return workflow(name="order")(function)


async def present(item: int) -> None:
    cents = await pawl.call(Prices.ref("eu").of, item)
    await asyncio.gather(act_on("charge", do, cents), act_on("reserve", do, item))
    try:
        await receive("go", bool)
    except asyncio.CancelledError:
        suspended.release()
        raise
    await act_on("ship", do, item)


def changed(item: int) -> None:
    cents = Prices.ref("eu").of(item)
    if item == 2:
        act_on("audit", plain_do, item)
    act_on("charge", plain_do, min(cents, 250))
    act_on("reserve", plain_do, item)
    receive("go", bool)


class Rehearse(unittest.TestCase):
    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.data = stack.enter_context(tempfile.TemporaryDirectory())
        stack.enter_context(mock.patch.dict(os.environ, PAWL_SUSPEND_AFTER="0"))
        stack.callback(pawl.close)
        while suspended.acquire(blocking=False):
            pass
        pawl.connect(f"local:{self.data}?durability=process")
        pawl.serve(Prices, order := release(present))
        for item in range(4):
            pawl.start(order.ref(str(item)), item)
            self.assertTrue(suspended.acquire(timeout=120))
        world.clear()

    def tearDown(self) -> None:
        self.assertEqual(world, {})

    def test_check_shows_no_value_that_a_type_refuses(self) -> None:
        def as_text(item: str) -> None: ...

        def as_date(item: int) -> None:
            Prices.ref("eu").of(item)
            act_on("charge", plain_do, 100 * item, returns=datetime.date)

        for function, why in (as_text, r"input is \.\.\., not str"), (as_date, 'the action "charge"'):
            misfits = "\n".join(pawl.check(Prices, release(function)))
            self.assertRegex(misfits, why)
            self.assertNotRegex(misfits, r" is \d|'\w")

    def test_check_counts_the_runs_by_verdict(self) -> None:
        self.assertEqual(pawl.check(Prices, release(present)), [])
        added = '1 would park at "charge": the code has a new step before it, or in its place'
        summary = f'order: 2 continue; {added}; 1 would park at "charge": the input differs'
        self.assertEqual(pawl.rehearse(release(changed)).summary, summary)
        of_audit, misfit = pawl.check(Prices, release(changed))
        self.assertRegex(of_audit, 'order/2: expected step "charge", got "audit"')
        self.assertRegex(misfit, 'order/3: the action "charge" has a different input than the recorded one')
        _, verdict = (v for v in pawl.rehearse(release(changed)).verdicts if v.forecast == "parks")
        self.assertIn("has the input 250, and is recorded with the input 300", verdict.detail)
        self.assertEqual(pawl.rehearse(release(present), sample=3).omitted, 1)
        with (
            mock.patch.dict(os.environ, PAWL_CHECK_SAMPLE="some"),
            self.assertRaisesRegex(pawl.PawlError, "a number of runs"),
        ):
            pawl.check(release(present))

    def test_a_timer_beside_the_last_wait_is_not_waited_for(self) -> None:
        async def impatient(item: int) -> None:
            await asyncio.wait_for(present(item), 3600)

        self.assertEqual(pawl.rehearse(release(impatient)).summary, "order: 4 continue")

    def test_a_saved_run_needs_no_engine(self) -> None:
        def broken(item: int) -> None:
            raise KeyError(Prices.ref("eu").of(item))

        file = os.path.join(self.data, "run.json")
        subprocess.run(
            [os.environ["PAWL_BIN"], "--engine", self.data, "invocations", "save", "order/3", file],
            check=True,
            capture_output=True,
        )
        pawl.close()
        verdicts = [pawl.rehearse(release(code), file=file).verdicts[0] for code in (present, changed, broken)]
        self.assertEqual(
            [(v.forecast, v.step) for v in verdicts], [("goes_on", ""), ("parks", "charge"), ("parks", "Prices.of")]
        )
        self.assertIn("KeyError: 300", verdicts[2].detail)
        with self.assertRaisesRegex(pawl.PawlError, "not one of pawl invocations save"):
            pawl.rehearse(release(present), file=__file__)
