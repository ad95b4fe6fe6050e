"""Objects that survive crashes: durable actors with plain fields, typed calls and no server to set up."""

from ._actor import Actor, read_only
from ._app import close, connect, serve, wait
from ._calls import Invocation, attach, call, later, once, start, tail, tell
from ._check import check
from ._context import Current, Operation, around, cancelled, current, label, now, outside, with_label
from ._errors import Failure, PawlError, Retry, outcome_unknown
from ._find import Found, Range, Search, acount, count, find
from ._flow import Question, act, answer, ask, on_answer, undone_id
from ._limit import Limit, limited
from ._map import Map
from ._method import Answer, Undo, undo
from ._schedule import Topic, schedule, unschedule
from ._waiting import Done

__all__ = [
    "Actor", "Answer", "Current", "Done", "Failure", "Invocation", "Limit", "Map", "Operation", "PawlError", "Question", "Retry",
    "Topic", "Undo", "act", "answer", "around", "ask", "attach", "call", "cancelled", "check", "close", "connect", "current",
    "label", "later", "limited", "now", "on_answer", "once", "outside", "read_only", "schedule", "serve", "start", "tail", "tell",
    "undo", "undone_id", "unschedule", "wait", "with_label", "outcome_unknown",
    "Found", "Range", "Search", "acount", "count", "find",
]  # fmt: skip
