"""The snippet of the guide on methods that fail."""

import pawl
from stand_ins import play


def wire_money(cents: int, key: str) -> None:
    print("wire", cents)


def mail_receipt(cents: int, key: str) -> None:
    print("receipt for", cents)


# snippet: whole-method
class Purse(pawl.Actor):
    cents: int = 0

    def pay_out(self, cents: int) -> None:
        if cents > self.cents:
            raise pawl.Failure("not enough funds")
        pawl.act_on(self, "wire", wire_money, cents)
        self.cents -= cents
        # The money is paid. The mail can still fail, so send it in a separate request.
        pawl.tell(self.send_receipt, cents)

    def send_receipt(self, cents: int) -> None:
        pawl.act_on(self, "mail", mail_receipt, cents, pawl.KEEP_STEP)


# end of snippet


class FilledPurse(Purse):
    def fill(self, cents: int) -> int:
        self.cents += cents
        return self.cents


def main() -> None:
    @play("whole method", FilledPurse)
    def _() -> None:
        purse = FilledPurse.ref("ann")
        purse.fill(100)
        purse.pay_out(70)
        print(purse.fill(0))
