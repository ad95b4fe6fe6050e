"""Follows the errors of steps through the code, so that the end of a run can say which of them it passes on."""

from .errors import Retry, members_of

STEPS = "_pawl_steps"  # the attribute with the steps from which an exception comes


def steps_of(raised: BaseException) -> list[str]:
    """Returns the steps whose errors an exception is, was raised from, or has in a group.

    The implicit `__context__` does not count: a handler that pays with another card and then fails has dealt with the first error.
    """
    steps: list[str] = []
    seen: set[int] = set()
    unseen: list[object] = [raised]
    while unseen:
        if not isinstance(e := unseen.pop(), BaseException) or id(e) in seen:
            continue
        seen.add(id(e))
        if STEPS in vars(e):
            steps += vars(e)[STEPS]
        else:
            unseen += [e.__cause__, *members_of(e), *(e.args if isinstance(e, Retry) else ())]
    return steps
