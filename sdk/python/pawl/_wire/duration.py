"""Durations as people type them. The engine reads the same forms: internal/sys/human/testdata/durations.json."""

import re
from datetime import timedelta

Duration = timedelta | float | str
"""A timedelta, seconds, or numbers with units: "15m", "1h30m", "7 days"."""

_NAMES = {
    1e-9: "ns",
    1e-6: "us µs μs",
    0.001: "ms",
    1: "s sec secs second seconds",
    60: "m min mins minute minutes",
    3600: "h hr hrs hour hours",
    86400: "d day days",
    604800: "w week weeks",
}
_UNITS = {name: length for length, names in _NAMES.items() for name in names.split()}
_TERM = r"([0-9]+(?:\.[0-9]*)?|\.[0-9]+) *([^\W\d_]+) *"


def is_duration(text: str) -> bool:
    """Reports whether a text has numbers with units, and so is no cron expression."""
    return re.fullmatch(f"[+-]?(?:{_TERM})+", text.strip()) is not None


def seconds(d: Duration) -> float:
    if not isinstance(d, str):
        return d.total_seconds() if isinstance(d, timedelta) else float(d)
    if d.strip() in ("0", "+0", "-0"):
        return 0.0
    terms = re.findall(_TERM, d)
    known = all(unit != "M" and unit.lower() in _UNITS for _, unit in terms)  # M may mean months
    if not known or not is_duration(d):
        raise ValueError(f"{d!r} is not a duration: write a timedelta, seconds, or '30s', '15m', '1h30m', '7d'")
    total = sum(float(count) * _UNITS[unit.lower()] for count, unit in terms)
    return -total if d.strip().startswith("-") else total
