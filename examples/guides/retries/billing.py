"""Bills three missed months under a retry policy and two limits. The bank is down for February."""

from datetime import UTC, datetime
from queue import Queue

from pawl import (
    Actor,
    Failure,
    Limit,
    act,
    backoff,
    current,
    months,
    outcome_unknown,
    retried,
    schedule,
    serve,
)


class Busy(Failure):
    pass


bounded = backoff(attempts=3, first="10ms", timeout="1s", on=Busy)
bank = Limit("bank", at_once=10)
volume = Limit("volume", share="tenant", rate_each=1000)
billed: Queue[str] = Queue()


class Customer(Actor):
    @retried(bounded)
    def bill(self, amount: int) -> None:
        run = current()
        assert run and run.due  # a reminder started this method
        if run.attempt == 1:
            raise Busy  # the method's policy retries
        day = run.due.date()
        requests: list[str] = []

        def charge(key: str) -> None:
            requests.append(key)
            if len(requests) == 1 or day.month == 2:
                raise Busy

        try:
            act(self, "charge", charge, bounded, bank, volume.cost(amount))
            billed.put(f"{day}: paid at request {len(requests)}")
        except Exception as e:
            if outcome_unknown(e):
                billed.put(f"{day}: given up after {len(requests)} requests")
            raise


serve(Customer)
schedule("bill", months(1, start=datetime(2026, 1, 31, 9, tzinfo=UTC)), Customer.ref("ann").bill, 20, misfire="all")
for _ in range(3):
    print(billed.get())
