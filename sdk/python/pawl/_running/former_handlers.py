"""Keeps an open run in the handlers that it has reached under Pawl 0.10, whose `except Failure` caught every PawlException.

A run records its time when its code first gets such an error under this release. The errors of a replay before that time
were handled under the earlier one. A run without such errors records nothing.
"""

from .._values import stored_texts
from .._wire.errors import Handlers
from .context import context


def _caught_all() -> bool:
    code = context.get()
    run = code.run
    if not run or not (replay := run.replay) or code.action or run.over or run.ended or not replay.has_input:
        return False
    if any(int(since) <= replay.now for since in run.waivers.behind(stored_texts.narrow_failures(""))):
        return False
    if replay.replays or replay.caught_all_at == replay.now:  # the record could not tell two errors of one moment apart
        replay.caught_all_at = replay.now
        return True
    run.waivers.note(stored_texts.narrow_failures(replay.now))
    return False


def keep_former_handlers() -> None:
    Handlers.caught_all = _caught_all
