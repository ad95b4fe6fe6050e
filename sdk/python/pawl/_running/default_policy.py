"""The retry policy of all actions of this process."""

from .backoff import Backoff, merged

_PATIENT = Backoff(patient=True)


class Default:
    policy = _PATIENT
    first_use = ""  # names the first workflow or hosted type, after which the policy is fixed

    @classmethod
    def use(cls, what: str) -> None:
        cls.first_use = cls.first_use or what


def default_policy(policy: Backoff) -> None:
    """Sets the default retry policy of your program's actions.

    Write this line above your first workflow or actor:

        pawl.default_policy(pawl.backoff(timeout="10s"))

    An action's own `backoff` overrides only the options that it sets. The policy applies to the whole process, and
    several modules may set the same one.

    Raises ValueError if the policy has `patient=False`. Raises RuntimeError if a different policy is already set, or if
    a workflow is already defined or an actor is in use.
    """
    if type(policy) is not Backoff:
        raise TypeError(f'{policy!r} is not a retry policy: write default_policy(backoff(timeout="10s"))')
    whole = merged(policy, _PATIENT)
    if not whole.members["patient"]:
        raise ValueError(
            "the default policy always retries an action until it has an answer: remove patient=False, and set "
            "attempts to limit the retries"
        )
    if Default.policy is not _PATIENT:
        if whole.members != Default.policy.members:
            raise RuntimeError(
                "the program has two default policies: call default_policy only once, or pass the same policy to all calls"
            )
        return
    if Default.first_use:
        raise RuntimeError(
            f"the default policy is set after {Default.first_use}: put pawl.default_policy(...) above the first "
            "workflow or actor, in the module that defines it"
        )
    Default.policy = whole
