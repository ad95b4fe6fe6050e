"""An actor that removes its state, on the real engine, which PAWL_BIN names."""

import contextlib
import os
import subprocess
import tempfile
import unittest
from dataclasses import field
from uuid import uuid4

import pawl


class Guestbook(pawl.Actor, was={"owner": "host"}):
    owner: str = "nobody"
    visits: pawl.Map[str, int]
    lines: pawl.Log[str]

    def do(self, words: str) -> str:
        """Performs words, and describes the state that the method then sees. A word that is no command signs the book."""
        for word in words.split():
            match word:
                case "clear":
                    pawl.clear_state()
                case "fail":
                    raise pawl.Failure("no")
                case "act":
                    pawl.act(self, "clear", lambda key: pawl.clear_state(), pawl.READ_STEP)
                case "back":
                    with contextlib.suppress(pawl.Failure):
                        Guestbook.ref(self.id).do("clear fail")
                case _:
                    self.owner, self.visits[word] = word, 1
                    self.lines.append(word)
        return f"{self.owner} {[name for name, _ in self.visits.items()]} {list(self.lines)}"

    @pawl.read_only
    def peek(self, words: str) -> str:
        return self.do(words)


class Session(pawl.Actor):
    secret: str = field(default_factory=lambda: uuid4().hex)

    def renew(self) -> list[str]:
        old = self.secret
        pawl.clear_state()
        return [old, self.secret]


@pawl.workflow
def sweeper() -> None:
    pawl.clear_state()


class ClearState(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.engine, self.book = "local:" + directory.name, Guestbook.ref("written")
        pawl.connect(directory.name)
        self.addCleanup(pawl.close)
        pawl.serve(Guestbook, Session, sweeper)

    def is_listed(self, type: str) -> bool:
        return b"written" in subprocess.check_output(
            [os.environ["PAWL_BIN"], "actors", "ls", type, "--engine", self.engine]
        )

    def test_it_is_a_write_of_its_method(self) -> None:
        self.book.do("ann bo")
        self.assertRaises(pawl.Failure, self.book.do, "clear cy fail")
        self.assertEqual(self.book.do("back"), "bo ['ann', 'bo'] ['ann', 'bo']")
        self.assertEqual([self.book.do("di clear ed"), self.book.peek("")], 2 * ["ed ['ed'] ['ed']"])
        self.assertTrue(self.is_listed("Guestbook"))
        self.assertEqual([self.book.do("clear"), self.book.do(""), self.book.peek("")], 3 * ["nobody [] []"])
        self.assertFalse(self.is_listed("Guestbook"))

    def test_a_first_value_is_made_again_and_is_not_recorded(self) -> None:
        self.assertNotEqual(*Session.ref("written").renew())
        self.assertFalse(self.is_listed("Session"))

    def test_the_followers_of_a_cleared_log_get_a_gap(self) -> None:
        updates = iter(pawl.follow(self.book.lines))
        for words, want in ("ann", ("entry", 1, "ann")), ("clear", ("gap", 1, None)), ("bo", ("entry", 1, "bo")):
            self.book.do(words)
            update = next(updates)
            self.assertEqual((update.kind, update.position, update.value), want)

    def test_only_a_method_that_may_write_clears_the_state(self) -> None:
        self.book.do("ann")
        self.assertRaisesRegex(pawl.PawlError, "read-only", self.book.peek, "clear")
        self.assertRaisesRegex(pawl.PawlError, "inside the action", self.book.do, "act")
        self.assertRaisesRegex(pawl.PawlError, "a workflow has no state", pawl.start(sweeper.ref("s")).result)
        self.assertEqual(self.book.do(""), "ann ['ann'] ['ann']")
