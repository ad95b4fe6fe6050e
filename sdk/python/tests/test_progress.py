"""The progress of long actions, on the real engine."""

import asyncio
import tempfile
import time
import unittest
from dataclasses import dataclass

import pawl
from pawl.testing import explore


@dataclass
class Position:
    page: int = 0


def import_pages(commits: bool, key: str) -> int:
    """Each try saves one page, and only the third one ends."""
    at = pawl.saved_progress(Position) or Position()
    if at.page >= 2:
        return at.page
    (pawl.commit_progress if commits else pawl.save_progress)(Position(at.page + 1))
    raise pawl.Retry("busy", after="1h")


async def import_pages_async(commits: bool, key: str) -> int:
    at = pawl.saved_progress(Position) or Position()
    if at.page >= 2:
        return at.page
    if commits:
        await pawl.commit_progress(Position(at.page + 1))
    else:
        pawl.save_progress(Position(at.page + 1))
    raise pawl.Retry("busy", after="1h")


@pawl.workflow
def copy(commits: bool) -> int:
    return pawl.act_on("copy", import_pages, commits)


@pawl.workflow
async def copy_async(commits: bool) -> int:
    return await pawl.act_on("copy", import_pages_async, commits)


class Copier(pawl.Actor):
    def copy(self, commits: bool) -> int:
        return pawl.act_on(self, "copy", import_pages, commits)


impatient = pawl.backoff(first="1ms", progress_timeout="50ms")


def stall(key: str) -> str:
    if pawl.saved_progress(int):
        return "repeated"
    pawl.save_progress(1)
    while not pawl.cancelled():
        time.sleep(0.01)
    return "late"


async def stall_async(key: str) -> str:
    if pawl.saved_progress(int):
        return "repeated"
    pawl.save_progress(1)
    await asyncio.Event().wait()
    return "late"


@pawl.workflow
def stalls() -> str:
    return pawl.act("copy", stall, impatient)


@pawl.workflow
async def stalls_async() -> str:
    return await pawl.act("copy", stall_async, impatient)


class Progress(unittest.TestCase):
    def test_an_undo_reads_the_progress_of_its_action_and_has_its_own(self) -> None:
        seen: list[object] = []

        @pawl.undo_function
        def stop() -> None:
            seen.append((pawl.undone_progress(Position), pawl.saved_progress(Position)))

        def finish(key: str) -> None:
            pawl.commit_progress(Position(9))

        def render(key: str) -> None:
            pawl.commit_progress(Position(3))
            raise pawl.Failure("no quota")

        @pawl.workflow
        def renders() -> None:
            pawl.act("done", finish, pawl.undo(stop))
            pawl.act("render", render, pawl.undo(stop))

        def scenario() -> None:
            seen.clear()
            with self.assertRaisesRegex(Exception, "no quota"):
                pawl.start(renders.ref("a")).result()
            renders.wait_undos("a")
            self.assertEqual(seen, [(Position(3), None), (None, None)])

        explore([renders, stop], scenario, failures=0)

    def test_the_next_try_begins_with_the_saved_value(self):
        for commits in (False, True):
            for kind, target in (
                (copy, lambda: copy.ref("a")),
                (copy_async, lambda: copy_async.ref("a")),
                (Copier, lambda: Copier.ref("a").copy),
            ):
                with self.subTest(kind=kind, commits=commits):
                    explore(
                        [kind], lambda t=target, c=commits: self.assertEqual(pawl.start(t(), c).result(), 2), failures=1
                    )

    def test_a_try_that_saves_no_progress_is_ended_and_repeated(self):
        with tempfile.TemporaryDirectory() as data:
            pawl.connect(f"local:{data}?durability=process")
            try:
                pawl.serve(stalls, stalls_async)
                self.assertEqual(
                    [pawl.start(flow.ref("a")).result() for flow in (stalls, stalls_async)], ["repeated"] * 2
                )
            finally:
                pawl.close()
