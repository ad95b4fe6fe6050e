"""A bank with one type of actor."""

from dataclasses import dataclass

import pawl


class Overdrawn(pawl.Failure): ...


@dataclass
class Transfer:
    to: str
    amount: int


class Account(pawl.Actor):
    funds: int = 0

    def balance(self) -> int:
        return self.funds

    def deposit(self, amount: int) -> int:
        self.funds += amount
        return self.funds

    def withdraw(self, amount: int) -> int:
        if amount > self.funds:
            raise Overdrawn(f"{self.id} has only {self.funds}")
        return self.deposit(-amount)

    def transfer(self, t: Transfer) -> int:
        """The withdrawal and the call of the other account are one record. The result is the other's balance."""
        self.withdraw(t.amount)
        return pawl.tail(Account.ref(t.to).deposit, t.amount)


if __name__ == "__main__":
    pawl.serve(Account)
    pawl.wait()
