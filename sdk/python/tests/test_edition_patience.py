"""Edition 3 is patient without a further line."""

import pawl
from editions import Program, restart


class Patience(Program):
    def tries(self, *policies: pawl.Backoff | None) -> int:
        """Declares the edition with each policy, and returns the tries of an action that raises 12 times."""
        restart(None)
        for policy in policies:
            pawl.edition(3, policy)
        keys: list[str] = []

        def charge(key: str) -> None:
            keys.append(key)
            if len(keys) <= 12:
                raise KeyError("a bug")

        @pawl.workflow
        def order() -> None:
            pawl.act("charge", charge, pawl.backoff(max="1ms"))

        self.deploy(order)
        pawl.start(order.ref("1"))
        self.settled(order)
        return len(keys)

    def test_the_edition_alone_is_patient(self) -> None:
        self.assertEqual(self.tries(None), 13)

    def test_a_default_policy_is_patient_too(self) -> None:
        self.assertEqual(self.tries(pawl.backoff(timeout="1h"), pawl.backoff(timeout="1h", patient=True)), 13)

    def test_a_default_policy_adds_members(self) -> None:
        self.assertEqual(self.tries(None, pawl.backoff(attempts=11), None), 11)

    def test_an_impatient_default_policy_is_refused(self) -> None:
        self.assertRaisesRegex(ValueError, "edition 3 always retries", self.tries, pawl.backoff(patient=False))
