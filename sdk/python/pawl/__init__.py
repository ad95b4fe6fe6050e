"""Pawl: workflows and actors that survive crashes, with no server to set up.

A workflow (`@workflow`) is a function that continues where it was after a crash, and can wait for months. It calls the
outside world in actions (`act_on`), whose results Pawl records. An actor (`Actor`) is an object whose annotated fields
are stored on disk.

Host your code with `serve`, and start a run with `start`.
"""

from ._app.app import close, connect, ready, serve, wait
from ._app.check import check
from ._app.console import ConsoleUser, web_console
from ._app.pickles import keep_module_names as _keep_module_names
from ._app.rehearse import Rehearsal, Verdict, rehearse
from ._calls.actor import Actor, read_only
from ._calls.calls import Invocation, Status, WorkflowRef, attach, call, later, once, start, tail, tell
from ._calls.cancel import cancel, cancel_run, defer
from ._calls.cleanup import clean_up, drop_undos
from ._calls.clear_state import clear_state
from ._calls.database import Database, outbox, outbox_cancel, outbox_offer
from ._calls.declaration import AT_MOST_ONCE, KEEP_STEP, READ_STEP, REPEAT_STEP, Declaration
from ._calls.doubt import is_refusal, outcome_unknown
from ._calls.erase import Erased, aerase, erase
from ._calls.events import arequest, ask_batch, receive_batch, refuse_requests, request
from ._calls.find import Found, Range, Search, acount, count, find
from ._calls.flow import Question, act, act_on, action_key, answer, ask, undone_id
from ._calls.follow import Events, Stream, Update, follow, sse, watch
from ._calls.many import delegate, offer
from ._calls.progress import commit_progress, save_progress, saved_progress, undone_progress
from ._calls.read_log import Entries, read_log
from ._calls.redo import RedoPlan, RedoStep
from ._calls.replay import patched, replaying, silent_in_replay
from ._calls.replay import random as random  # not in __all__, like uuid: `import *` would hide the standard modules
from ._calls.replay import uuid as uuid
from ._calls.run_log import append, preview
from ._calls.run_pages import ListedRun, RunPage
from ._calls.runs import RunInfo, StepInfo, set_label
from ._calls.schedule import Months, Topic, months, schedule, unschedule
from ._calls.schedules import (
    Backfilled,
    ScheduleInfo,
    abackfill_schedule,
    aschedules,
    atrigger_schedule,
    backfill_schedule,
    pause_schedule,
    schedules,
    trigger_schedule,
    unpause_schedule,
)
from ._calls.target import Undo
from ._calls.try_token import try_token
from ._calls.undo import UndoFunction, finally_, undo, undo_function
from ._calls.waits import Answers, First, all_of, any_of, receive, sleep, timer
from ._calls.workflow import Workflow, unique_id, workflow, workflow_id
from ._running.backoff import Backoff, backoff, retried
from ._running.context import Current, Operation, around, arrived, cancelled, current, label, now, outside, with_label
from ._running.default_policy import default_policy
from ._running.limit import Limit, limited
from ._running.log import Log
from ._running.map import Map
from ._running.method import Answer
from ._running.waiting import Done
from ._values.index import Index
from ._wire.errors import Expired, Failure, NotDone, PawlError, PawlException, RejectedEvents, Retry

_keep_module_names()

__all__ = [
    "AT_MOST_ONCE",
    "KEEP_STEP",
    "READ_STEP",
    "REPEAT_STEP",
    "Actor",
    "Answer",
    "Answers",
    "Backfilled",
    "Backoff",
    "ConsoleUser",
    "Current",
    "Database",
    "Declaration",
    "Done",
    "Entries",
    "Erased",
    "Events",
    "Expired",
    "Failure",
    "First",
    "Found",
    "Index",
    "Invocation",
    "Limit",
    "ListedRun",
    "Log",
    "Map",
    "Months",
    "NotDone",
    "Operation",
    "PawlError",
    "PawlException",
    "Question",
    "Range",
    "RedoPlan",
    "RedoStep",
    "Rehearsal",
    "RejectedEvents",
    "Retry",
    "RunInfo",
    "RunPage",
    "ScheduleInfo",
    "Search",
    "Status",
    "StepInfo",
    "Stream",
    "Topic",
    "Undo",
    "UndoFunction",
    "Update",
    "Verdict",
    "Workflow",
    "WorkflowRef",
    "abackfill_schedule",
    "acount",
    "act",
    "act_on",
    "action_key",
    "aerase",
    "all_of",
    "answer",
    "any_of",
    "append",
    "arequest",
    "around",
    "arrived",
    "aschedules",
    "ask",
    "ask_batch",
    "atrigger_schedule",
    "attach",
    "backfill_schedule",
    "backoff",
    "call",
    "cancel",
    "cancel_run",
    "cancelled",
    "check",
    "clean_up",
    "clear_state",
    "close",
    "commit_progress",
    "connect",
    "count",
    "current",
    "default_policy",
    "defer",
    "delegate",
    "drop_undos",
    "erase",
    "finally_",
    "find",
    "follow",
    "is_refusal",
    "label",
    "later",
    "limited",
    "months",
    "now",
    "offer",
    "once",
    "outbox",
    "outbox_cancel",
    "outbox_offer",
    "outcome_unknown",
    "outside",
    "patched",
    "pause_schedule",
    "preview",
    "read_log",
    "read_only",
    "ready",
    "receive",
    "receive_batch",
    "refuse_requests",
    "rehearse",
    "replaying",
    "request",
    "retried",
    "save_progress",
    "saved_progress",
    "schedule",
    "schedules",
    "serve",
    "set_label",
    "silent_in_replay",
    "sleep",
    "sse",
    "start",
    "tail",
    "tell",
    "timer",
    "trigger_schedule",
    "try_token",
    "undo",
    "undo_function",
    "undone_id",
    "undone_progress",
    "unique_id",
    "unpause_schedule",
    "unschedule",
    "wait",
    "watch",
    "web_console",
    "with_label",
    "workflow",
    "workflow_id",
]  # fmt: skip
