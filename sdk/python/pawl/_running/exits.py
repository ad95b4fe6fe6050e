"""`sys.exit` in the code of an action, as argparse and click call it."""

import signal
import threading
import traceback


def as_failed_try(e: BaseException) -> BaseException:
    """Returns the exception of a failed attempt for the SystemExit of an action's code.

    Any other exception stays as it is.
    """
    if not isinstance(e, SystemExit) or _is_of_signal_handler(e):
        return e
    error = RuntimeError(f"the code of the action raised SystemExit({e.code!r}): return or raise instead of sys.exit")
    error.__cause__ = e
    return error


def _is_of_signal_handler(e: SystemExit) -> bool:
    """A handler runs on top of whatever code the main thread is in, and its exit is meant for the program."""
    if threading.current_thread() is not threading.main_thread():
        return False
    handlers = (signal.getsignal(number) for number in signal.valid_signals())
    codes = {getattr(getattr(handler, "func", handler), "__code__", None) for handler in handlers}
    return any(frame.f_code in codes for frame, _ in traceback.walk_tb(e.__traceback__))
