"""The source of a function, as the search for slips reads it."""

import ast
import unittest
from unittest import mock

from pawl._app.slips.source import _definitions


class Parsing(unittest.TestCase):
    def test_a_parse_that_another_thread_has_disturbed_is_repeated(self) -> None:
        text = "def order(): pass\n"
        outcomes = [SystemError("AST constructor recursion depth mismatch"), ast.parse(text)]
        with mock.patch("ast.parse", side_effect=outcomes):
            self.assertEqual(list(_definitions(text)), [("order", 1)])
