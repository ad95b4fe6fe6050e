package manual;

import static manual.Manual.play;
import static pawl.Pawl.*;

import pawl.*;

// snippet: whole-method
class Purse extends Actor {
  int cents;

  public void payOut(int amount) {
    if (amount > cents) throw new Failure("not enough funds");
    actOn("wire", Partners::wireMoney, amount);
    cents -= amount;
    // The money is paid. The mail can still fail, so send it in a separate request.
    ref(this).tell(Purse::sendReceipt, amount);
  }

  public void sendReceipt(int amount) {
    actOn("mail", Partners::mailReceipt, amount, null, Declaration.KEEP_STEP); // null: no undo
  }
}
// end of snippet

/** The scene of the guide on methods that fail. */
class Failures {
  static class FilledPurse extends Purse {
    public int fill(int amount) {
      return cents += amount;
    }
  }

  static void main() {
    play("whole method", () -> {
      var purse = ref(FilledPurse.class, "ann");
      purse.call(FilledPurse::fill, 100);
      purse.call(Purse::payOut, 70);
      System.out.println(purse.call(FilledPurse::fill, 0));
    }, FilledPurse.class);
  }
}
