"""The default policy is patient, and is set once, before the first workflow."""

import pawl
from program import Program


class DefaultPolicy(Program):
    def tries(self, *policies: pawl.Backoff) -> int:
        """Sets each policy as the default, and returns the tries of an action that raises 12 times."""
        for policy in policies:
            pawl.default_policy(policy)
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

    def test_a_program_without_one_is_patient(self) -> None:
        self.assertEqual(self.tries(), 13)

    def test_a_default_policy_is_patient_too(self) -> None:
        self.assertEqual(self.tries(pawl.backoff(timeout="1h"), pawl.backoff(timeout="1h", patient=True)), 13)

    def test_a_default_policy_adds_members(self) -> None:
        self.assertEqual(self.tries(pawl.backoff(attempts=11)), 11)

    def test_an_impatient_default_policy_is_refused(self) -> None:
        self.assertRaisesRegex(ValueError, "always retries", self.tries, pawl.backoff(patient=False))

    def test_it_may_be_repeated_and_not_changed(self) -> None:
        self.tries(pawl.backoff(timeout="1h"))
        pawl.default_policy(pawl.backoff(timeout="1h"))
        self.assertRaisesRegex(RuntimeError, "two default policies", pawl.default_policy, pawl.backoff(timeout="2h"))

    def test_it_comes_before_the_first_workflow(self) -> None:
        pawl.workflow(name="order")(lambda: None)
        self.assertRaisesRegex(
            RuntimeError, "after the workflow order: put .* above", pawl.default_policy, pawl.backoff(timeout="1h")
        )

    def test_it_is_a_backoff(self) -> None:
        for wrong in None, 3, "10s":
            self.assertRaisesRegex(TypeError, "not a retry policy", pawl.default_policy, wrong)
