"""The rules for which the program of this process is written."""

from dataclasses import dataclass

from .backoff import Backoff
from .default_policy import default_policy

NEWEST = 3


@dataclass(frozen=True)
class Rule:
    since: int  # the first edition that has it

    def holds(self, number: int | None = None) -> bool:
        """Reports whether an edition has the rule; by default that of the program."""
        return (number or Edition.number) >= self.since


class Rules:
    """All that this package does differently between editions."""

    ENGINE_KNOWS_EDITION = Rule(since=2)  # the description of each type has the edition
    DEFAULT_POLICY = Rule(since=2)  # the program may declare one
    CHECKED_REPLAYS = Rule(since=2)  # every workflow is checked
    DECLARED_REFUSALS = Rule(since=2)  # only a Failure is a declared error; an error in doubt is no Failure
    WHOLE_READINGS = Rule(since=2)  # a type must read all fields of a recorded value
    MISUSE_IS_ERROR = Rule(since=2)  # code that is right only while nothing fails is refused
    WATCHED_BRANCHES = Rule(since=2)  # a workflow's threads and the losers of its races are noticed
    PLAIN_CODE_OFF_LOOP = Rule(since=2)  # the plain action or `activate` of an async method runs in a thread
    PROGRESS_STOPS_TRY = Rule(since=2)  # a save raises once its attempt is over
    SLIPS_ARE_NAMED = Rule(since=2)  # `explore` and the check look for code that is not deterministic
    SLIPS_FAIL = Rule(since=3)  # such a finding is an error, and no warning
    WALL_CLOCK_MOVES = Rule(since=3)  # between the replays of `explore`
    AT_MOST_ONCE = Rule(since=2)  # an action may be declared so
    PATIENT = Rule(since=3)  # without a policy that says so
    LATE_ENDINGS_COUNT = Rule(since=3)  # unless the code has learned of its timeout
    JOBS_TIME_OUT = Rule(since=3)  # the timeout also covers a running job that an undo function or a revert returns
    CHANGED_INPUTS_ARE_NAMED = Rule(since=2)  # a warning names an attempt that changed the input of the next one
    OWN_INPUTS = Rule(since=3)  # each attempt gets a copy instead
    START_REPLIES = Rule(since=3)  # a workflow can ask whether its start created a run
    SERVERS_ONLY_LENGTHEN = Rule(since=3)  # the wait that a model's provider names does not shorten the backoff


class Edition:
    number = NEWEST


def edition(number: int, policy: Backoff | None = None) -> None:
    """Sets the default policy, if one is given. Every program has the rules of edition 3."""
    if policy is not None:
        default_policy(policy)
