"""The rules for which the program of this process is written."""

from .backoff import Backoff

NEWEST = 3


class Edition:
    number = 1
    declared = False
    policy: Backoff | None = None  # the default of all actions
    first_use = ""  # names the first workflow or hosted type, after which the edition is fixed

    @classmethod
    def is_strict(cls) -> bool:
        """Reports whether the program has edition 2 or later."""
        return cls.number >= 2

    @classmethod
    def is_patient(cls) -> bool:
        return bool(cls.policy and cls.policy.members.get("patient"))

    @classmethod
    def use(cls, what: str) -> None:
        cls.first_use = cls.first_use or what


def edition(number: int, policy: Backoff | None = None) -> None:
    """Declares the rules for which the program is written, and the default policy of its actions. Write above the first
    workflow or actor: `pawl.edition(2, pawl.backoff(patient=True, timeout="10s"))`.

    The `backoff` of an action overrides the members that it sets. Under a patient default policy, a run that an unexpected
    exception has parked is tried once on each release that joins, unless it has cleaned up.

    Edition 2 has these rules:

    - A run is parked, with its results and undos, if a replay is not shown to fit its record. So is any invocation that
      has an unexpected exception after a step with an undo.
    - Only a Failure is a refusal. After an unexpected exception an action is tried again with the same key, and without
      a patient policy the tenth try parks the invocation. An error whose action may have happened is no Failure: see `outcome_unknown`.
    - `save_progress` raises CancelledError once its try is over, and the plain function of an action runs in a thread.
    - Code that would be right only while nothing fails is refused, such as an action that changes a field.

    The edition holds for the whole process, so several modules may declare the same one. A program without this call has
    edition 1, which docs/reference/edition-1.md describes.
    """
    if type(number) is not int or not 1 <= number <= NEWEST:
        raise ValueError(f"this release of Pawl has the editions 1 to {NEWEST}, and not {number!r}")
    if Edition.declared and number != Edition.number:
        raise RuntimeError(f"edition {number} is declared after edition {Edition.number}: a program has one edition")
    if not Edition.declared and Edition.first_use:
        advice = f"put pawl.edition({number}) above the first workflow or actor, in the module that defines it"
        raise RuntimeError(f"the edition is declared after {Edition.first_use}: {advice}")
    if policy is not None:
        _check_policy(number, policy)
    Edition.number, Edition.declared, Edition.policy = number, True, Edition.policy or policy


def _check_policy(number: int, policy: Backoff) -> None:
    if type(policy) is not Backoff or number < 2:
        raise TypeError("a default policy needs edition 2 and a backoff: write edition(2, backoff(patient=True))")
    if Edition.policy and policy.members != Edition.policy.members:
        raise RuntimeError("the program is declared with two default policies: a program has one")
    if not Edition.policy and Edition.first_use:
        raise RuntimeError(f"the default policy comes after {Edition.first_use}: pass it to the first call of edition")
