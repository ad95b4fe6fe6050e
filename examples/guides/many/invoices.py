"""Waits for two approvals and three payments: one comes early and twice, one later, one never."""

from pawl import all_of, ask, delegate, offer, serve, start, workflow


@workflow
def bill() -> int:
    return ask("paid", int, within=3).wait()


@workflow
def invoices(month: str) -> list[str]:
    votes = all_of([ask("finance", bool), ask("legal", bool)])
    if not all(vote.value for vote in votes):
        return []
    bills = all_of([delegate(id, bill.ref(f"{month}-{id}")) for id in ("ann", "bob", "eve")])
    return [f"{b.name} has not paid" if b.error else f"{b.name} has paid {b.value}" for b in bills]


serve(bill, invoices)
may = invoices.ref("may")
offer(bill.ref("may-ann"), "paid", 30, key="evt_1")
offer(bill.ref("may-ann"), "paid", 30, key="evt_1")
run = start(may, "may")
offer(may, "legal", True)
offer(may, "finance", True)
offer(bill.ref("may-bob"), "paid", 20, key="evt_2")
print("\n".join(run.result()))
