import inspect
import unittest
from pathlib import Path

from pawl._values import stored_texts


class StoredTexts(unittest.TestCase):
    def test_stay_byte_for_byte(self) -> None:
        """Stored runs have these texts. Add lines to the golden file, and change none."""
        lines = [
            f"{name}: {text(*(f'<{i}>' for i in range(text.__code__.co_argcount)))}"
            for name, text in inspect.getmembers(stored_texts, inspect.isfunction)
            if not name.startswith("_")
        ]
        self.assertEqual(lines, Path(__file__).with_name("stored_texts.txt").read_text(encoding="utf-8").splitlines())

    def test_a_default_has_sorted_keys(self) -> None:
        text = stored_texts.field_with_default("size", {"b": [1, None], "a": "é"})
        self.assertEqual(text, r'default size {"a": "\u00e9", "b": [1, null]}')
