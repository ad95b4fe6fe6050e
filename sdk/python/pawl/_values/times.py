"""The codecs of times."""

from datetime import date, datetime, time, timedelta, timezone
from typing import Any
from zoneinfo import ZoneInfo

from .._wire.marks import Marked, marked
from .._wire.messages import stamp
from .codec import Codec, Mismatch, expect


def zone_of(t: datetime) -> str:
    """Returns the name of a time's zone, or "" if it has only an offset."""
    return str(getattr(t.tzinfo, "key", None) or getattr(t.tzinfo, "zone", None) or "")  # zoneinfo; pytz


def zoned(text: str, t: datetime) -> str:
    """Marks the text of a time with its offset and zone."""
    offset, zone = t.utcoffset(), zone_of(t)
    return marked(text, f"t{(offset or timedelta()) // timedelta(seconds=1)} {zone}") if offset or zone else text


def read_datetime(text: str) -> datetime:
    t = datetime.fromisoformat(expect(text, str))
    if not isinstance(text, Marked) or text.note[0] != "t":
        return t
    offset, _, name = text.note[1:].partition(" ")
    t = t.astimezone(timezone(timedelta(seconds=int(offset))))
    try:
        zone = ZoneInfo(name) if name else None
    except LookupError, ValueError, OSError:  # another language or host has named it
        zone = None
    if zone is None:
        return t
    for fold in 0, 1:  # this also finds an hour that the zone skips or repeats
        if (local := t.replace(tzinfo=zone, fold=fold)).utcoffset() == t.utcoffset():
            return local
    return t.astimezone(zone)  # the rules of the zone have changed


def _date(value: Any) -> str:
    if isinstance(expect(value, date), datetime):
        raise Mismatch(f" is {value}, which would lose its time: declare a datetime, or use .date()")
    return date.isoformat(value)


def _time(value: Any) -> str:
    if expect(value, time).tzinfo and value.utcoffset() is None:
        raise Mismatch(f" would lose its zone {value.tzinfo}: keep that in a field of its own")
    return time.isoformat(value)


def _timedelta(value: Any) -> float:
    seconds: float = expect(value, timedelta).total_seconds()
    if timedelta(seconds=seconds) != value:
        raise Mismatch(f" is {value}, which is too long to keep its microseconds")
    return seconds


TIMES: dict[Any, Codec] = {
    datetime: Codec(lambda v: zoned(stamp(expect(v, datetime)), v), read_datetime),
    date: Codec(_date, lambda v: date.fromisoformat(expect(v, str))),
    time: Codec(_time, lambda v: time.fromisoformat(expect(v, str))),
    timedelta: Codec(_timedelta, lambda v: timedelta(seconds=expect(v, float, int))),
    ZoneInfo: Codec(lambda v: expect(expect(v, ZoneInfo).key, str), lambda v: ZoneInfo(expect(v, str))),
}
