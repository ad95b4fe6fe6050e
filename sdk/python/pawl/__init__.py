"""Objects that survive crashes: durable actors with plain fields, typed calls and no server to set up."""

from ._app.app import close, connect, serve, wait
from ._app.check import check
from ._app.console import ConsoleUser, web_console
from ._app.pickles import keep_module_names as _keep_module_names
from ._app.rehearse import Rehearsal, Verdict, rehearse
from ._calls.actor import Actor, read_only
from ._calls.calls import Invocation, Status, WorkflowRef, attach, call, later, once, start, tail, tell
from ._calls.cancel import cancel, cancel_run, defer
from ._calls.cleanup import clean_up, drop_undos
from ._calls.database import Database, outbox, outbox_cancel, outbox_offer
from ._calls.declaration import KEEP_STEP, READ_STEP, REPEAT_STEP, Declaration
from ._calls.events import arequest, ask_batch, receive_batch, refuse_requests, request
from ._calls.find import Found, Range, Search, acount, count, find
from ._calls.flow import Question, act, act_on, answer, ask, on_answer, undone_id
from ._calls.follow import Events, Stream, Update, follow, sse, watch
from ._calls.many import delegate, offer, on_all, on_any
from ._calls.progress import commit_progress, save_progress, saved_progress, undone_progress
from ._calls.replay import patched, replaying, silent_in_replay
from ._calls.replay import random as random  # not in __all__, like uuid: `import *` would hide the standard modules
from ._calls.replay import uuid as uuid
from ._calls.redo import RedoPlan, RedoStep
from ._calls.runs import RunInfo, StepInfo, set_label
from ._calls.schedule import Months, Topic, months, schedule, unschedule
from ._calls.target import Undo
from ._calls.undo import UndoFunction, finally_, undo, undo_function
from ._calls.waits import Answers, First, all_of, any_of, receive, sleep, timer
from ._calls.workflow import Workflow, workflow, workflow_id
from ._running.backoff import Backoff, backoff, retried
from ._running.context import Current, Operation, around, cancelled, current, label, now, outside, with_label
from ._running.edition import edition
from ._running.limit import Limit, limited
from ._running.log import Log
from ._running.map import Map
from ._running.method import Answer
from ._running.waiting import Done
from ._wire.errors import Expired, Failure, PawlError, RejectedEvents, Retry, is_refusal, outcome_unknown

_keep_module_names()

__all__ = [
    "Backoff", "Months", "backoff", "months", "retried",
    "Actor", "Answer", "Current", "Done", "Failure", "Invocation", "Limit", "Map", "Operation", "PawlError", "Question", "Retry",
    "Topic", "Undo", "act", "answer", "around", "ask", "attach", "call", "cancelled", "check", "close", "connect", "current",
    "label", "later", "limited", "now", "on_answer", "once", "outside", "read_only", "schedule", "serve", "start", "tail", "tell",
    "undo", "undone_id", "unschedule", "wait", "with_label", "is_refusal", "outcome_unknown",
    "edition", "Status", "cancel", "defer",
    "UndoFunction", "finally_", "undo_function",
    "RunInfo", "StepInfo", "set_label", "RedoPlan", "RedoStep",
    "Declaration", "KEEP_STEP", "READ_STEP", "REPEAT_STEP",
    "commit_progress", "save_progress", "saved_progress", "undone_progress",
    "Database", "outbox", "outbox_offer",
    "arequest", "ask_batch", "cancel_run", "outbox_cancel", "receive_batch", "refuse_requests", "RejectedEvents", "request",
    "Rehearsal", "Verdict", "rehearse",
    "ConsoleUser", "web_console",
    "delegate", "offer", "on_all", "on_any",
    "Found", "Range", "Search", "acount", "count", "find",
    "Events", "Log", "Stream", "Update", "follow", "sse", "watch",
    "Answers", "Expired", "First", "Workflow", "WorkflowRef", "all_of", "any_of", "receive", "sleep", "timer", "workflow",
    "workflow_id", "act_on", "patched", "replaying", "silent_in_replay", "clean_up", "drop_undos",
]  # fmt: skip
