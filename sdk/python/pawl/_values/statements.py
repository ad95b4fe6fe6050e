"""Tells the SQL statements that write from those that only read."""

import re

_COMMENTS = re.compile(r"(?:\s+|--[^\n]*|/\*.*?\*/)*+", re.DOTALL)
_WRITE = re.compile(r"(?:insert|update|delete|merge|replace|truncate|create|alter|drop|call|do)\b", re.IGNORECASE)
_WITH = re.compile(r"with\b", re.IGNORECASE)
_INNER_WRITE = re.compile(r"\b(?:(?:insert|merge)\s+into|delete\s+from|update(?:\s+\S+){1,4}\s+set)\b", re.IGNORECASE)


def is_write(statement: str) -> bool:
    """A SELECT counts as a read, also if it locks rows or calls a function."""
    start = comments.end() if (comments := _COMMENTS.match(statement)) else 0
    return bool(_WRITE.match(statement, start) or (_WITH.match(statement, start) and _INNER_WRITE.search(statement)))
