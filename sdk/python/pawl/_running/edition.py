"""The rules for which the program of this process is written."""

from dataclasses import dataclass

from .backoff import Backoff, merged

NEWEST = 3
_PATIENT = Backoff(patient=True)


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
    number = 1
    declared = False
    policy: Backoff | None = None  # the default of all actions
    first_use = ""  # names the first workflow or hosted type, after which the edition is fixed

    @classmethod
    def is_patient(cls) -> bool:
        return bool(cls.policy and cls.policy.members.get("patient"))

    @classmethod
    def use(cls, what: str) -> None:
        cls.first_use = cls.first_use or what


def edition(number: int, policy: Backoff | None = None) -> None:
    """Selects the version of Pawl's rules for your program, and the default retry policy of its actions.

    Write this line above your first workflow or actor:

        pawl.edition(3, pawl.backoff(timeout="10s"))

    Without this call you get edition 1, whose older rules docs/reference/editions.md describes. Without a `timeout`, an
    attempt of an action has no time limit. An action's own `backoff` overrides only the options that it sets. The
    edition applies to the whole process, and several modules may declare the same one.

    The rules of edition 3:

    - A replay must reach every recorded step and open wait before it takes a new step or ends. Otherwise Pawl moves the
      run to a compatible release, or parks it (pauses it until a fix or an operator's command) with nothing undone.
    - An unexpected exception parks a run. It also parks a method that has made a step with an undo. Pawl retries such a
      run once on each new release, unless the run has already cleaned up.
    - Pawl retries an action with the same key until it returns a value or raises a Failure (a declared error). If the
      action may have taken effect, its error is not a Failure: see `outcome_unknown`.
    - An attempt with an undo and a `timeout` runs until it ends or times out, even after a cancellation. A late result
      counts unless the code noticed its timeout. Each attempt gets its own copy of the input.
    - `explore` and `check` fail if a workflow uses the clock, a random value or the network outside of an action.
    - `save_progress` raises CancelledError once its attempt is over, and an action's plain function runs in a thread.
    - Pawl rejects code that is correct only while nothing fails, such as an action that changes an actor's field.
    """
    if type(number) is not int or not 1 <= number <= NEWEST:
        raise ValueError(
            f"this release of Pawl has the editions 1 to {NEWEST}, and not {number!r}: write pawl.edition({NEWEST})"
        )
    if Edition.declared and number != Edition.number:
        raise RuntimeError(
            f"edition {number} is declared after edition {Edition.number}: a program has one edition, so use the "
            "same number in every call"
        )
    if not Edition.declared and Edition.first_use:
        advice = f"put pawl.edition({number}) above the first workflow or actor, in the module that defines it"
        raise RuntimeError(f"the edition is declared after {Edition.first_use}: {advice}")
    Edition.policy = _default_policy(number, policy)
    Edition.number, Edition.declared = number, True


def _default_policy(number: int, given: Backoff | None) -> Backoff | None:
    """Returns the default policy after a call of `edition`."""
    implied = _PATIENT if Rules.PATIENT.holds(number) else None
    present = Edition.policy or implied
    if given is None:
        return present
    if type(given) is not Backoff or not Rules.DEFAULT_POLICY.holds(number):
        raise TypeError('a default policy needs edition 2 or 3 and a backoff: write edition(3, backoff(timeout="10s"))')
    policy = merged(given, implied)
    if implied and not policy.members["patient"]:
        raise ValueError(
            f"edition {number} always retries an action until it has an answer: remove patient=False, and set "
            "attempts to limit the retries"
        )
    if present and present is not implied:
        if policy.members != present.members:
            raise RuntimeError(
                "the program is declared with two default policies: pass a backoff to only one call of edition, or "
                "the same one to all"
            )
        return present
    if Edition.first_use:
        raise RuntimeError(f"the default policy comes after {Edition.first_use}: pass it to the first call of edition")
    return policy
