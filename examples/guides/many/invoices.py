"""Waits for two approvals and three payments: one comes early and twice, one later, one never."""

from pawl import Actor, Answer, ask, delegate, offer, on_all, on_answer, serve, start


class Customer(Actor):
    def bill(self, month: str) -> int:
        return on_answer(ask(f"paid/{month}", int, within=3), self.paid)

    def paid(self, amount: Answer[int]) -> int:
        return amount.value


class Run(Actor):
    def begin(self) -> list[str]:
        return on_all([ask("finance", bool), ask("legal", bool)], self.approved)

    def approved(self, votes: list[Answer[bool]]) -> list[str]:
        if not all(vote.value for vote in votes):
            return []
        bills = [delegate(id, Customer.ref(id).bill, "may") for id in ("ann", "bob", "eve")]
        return on_all(bills, self.billed)

    def billed(self, bills: list[Answer[int]]) -> list[str]:
        return [f"{b.name} has not paid" if b.error else f"{b.name} has paid {b.value}" for b in bills]


serve(Customer, Run)
run = Run.ref("may")
offer(Customer.ref("ann"), "paid/may", 30, key="evt_1")
offer(Customer.ref("ann"), "paid/may", 30, key="evt_1")
invoices = start(run.begin)
offer(run, "legal", True)
offer(run, "finance", True)
offer(Customer.ref("bob"), "paid/may", 20, key="evt_2")
print("\n".join(invoices.result()))
