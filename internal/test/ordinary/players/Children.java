import java.time.Duration;
import pawl.*;

/** The workflows of the verb renew. */
@DefaultPolicy(keyLife = "876000h") // bank.go gives the reason
class Children {
  @Name("foreman")
  static class Foreman extends Workflow {
    public String run(Player.Bill bill) {
      var child = Pawl.ref(Courier.class, bill.debt()).target(Courier::run, bill).delegate("courier");
      receive("ready", Boolean.class);
      try {
        return child.await();
      } catch (RuntimeException e) {
        if (!Player.isDeclined(e)) throw e;
        throw new Retry("the courier has failed", Duration.ofMillis(bill.millis()));
      }
    }
  }

  @Name("courier")
  static class Courier extends Workflow {
    public String run(Player.Bill bill) throws Player.Declined {
      Pawl.ref(Foreman.class, bill.debt()).offer("ready", true, null);
      String receipt = Player.act("pay", Player::pay, bill);
      Player.act("gate", (given, key) -> Player.TRIED.add(given.debt()) ? Player.refuse(given, key) : "open", bill);
      return receipt;
    }
  }
}
