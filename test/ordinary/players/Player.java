import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import pawl.*;

/** Hosts the programs of package ordinary, with the bank and the actor that they use. */
public class Player {
  record Bill(String debt, long millis, boolean undo) {
    Target<?, ?> refund() {
      return undo ? Pawl.ref(Desk.class, debt).target(Desk::refund, debt) : null;
    }
  }

  /** The code of an action, which returns a receipt. */
  interface Bank {
    String pay(String key, Bill bill) throws Exception;
  }

  static class Declined extends Failure {
    Declined() { super("declined"); }
  }

  static final Set<String> TRIED = ConcurrentHashMap.newKeySet();
  static Map<String, List<Play.Step>> programs;
  static PrintStream ledger;

  static void note(String kind, String debt, String key) {
    ledger.print(kind + " " + debt + " " + key + "\n");
  }

  static String pay(String key, Bill bill) throws InterruptedException {
    note("pay", bill.debt, key);
    Thread.sleep(bill.millis);
    return bill.debt;
  }

  static String loseFirstAnswer(String key, Bill bill) {
    note("pay", bill.debt, key);
    if (TRIED.add(bill.debt)) throw new Retry("the answer is lost", Duration.ofMillis(bill.millis));
    return bill.debt;
  }

  static String refuse(String key, Bill bill) {
    throw new Declined();
  }

  static String refuseOnce(String key, Bill bill) throws InterruptedException {
    return TRIED.add(bill.debt) ? refuse(key, bill) : pay(key, bill);
  }

  /** Makes a payment in a lambda, which hides the bill from Pawl. */
  static String act(String name, Bank bank, Bill bill, ActOption... options) {
    return Pawl.act(name, new TypeOf<String>() {}, key -> bank.pay(key, bill), bill.refund(), options);
  }

  static class Desk extends Actor {
    public String book(Bill bill) {
      return act("book", Player::pay, bill);
    }

    public void refund(String debt) {
      Pawl.act("refund", key -> note("refund", debt, key));
    }
  }

  @Name("errand")
  static class Errand extends Workflow {
    public String run(Bill bill) {
      sleep("way", Duration.ofMillis(bill.millis));
      return act("pay", Player::pay, new Bill(bill.debt, 0, bill.undo));
    }
  }

  @Name("plain")
  static class Plain extends Workflow {
    public Map<String, String> run(String name) {
      return new Play().run(name);
    }
  }

  public static void main(String[] args) throws IOException {
    Path folder = Path.of(System.getenv("ORDINARY"));
    programs = new ObjectMapper().readValue(folder.resolve("programs.json").toFile(), new TypeReference<>() {});
    ledger = new PrintStream(new FileOutputStream(folder.resolve("ledger").toFile(), true));
    Pawl.serve(Desk.class, Errand.class, Plain.class);
    System.out.println("the player is ready");
    Pawl.await();
  }
}
