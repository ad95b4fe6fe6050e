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
@DefaultPolicy(keyLife = "876000h") // bank.go gives the reason
public class Player {
  record Bill(String debt, long millis, boolean undo) {
    Target<?, ?> refund() {
      return undo ? Pawl.ref(Desk.class, debt).target(Desk::refund, debt) : null;
    }
  }

  /** The code of an action, which returns a receipt. */
  interface Bank {
    String pay(Bill bill, String key) throws InterruptedException;
  }

  static class Declined extends Failure {
    Declined() { super("declined"); }
  }

  static final Set<String> TRIED = ConcurrentHashMap.newKeySet();
  static Map<String, List<Play.Step>> programs;
  static PrintStream ledger;

  /** Also true for a refusal that follows a kill, which the code gets as an error in doubt. */
  static boolean isDeclined(RuntimeException e) {
    return e instanceof Declined || Pawl.outcomeUnknown(e) && e.getMessage().contains("declined");
  }

  static void note(String kind, String debt, String key) {
    ledger.print(kind + " " + debt + " " + key + "\n");
  }

  static String pay(Bill bill, String key) throws InterruptedException {
    note("pay", bill.debt, key);
    Thread.sleep(bill.millis);
    return bill.debt;
  }

  static String loseFirstAnswer(Bill bill, String key) {
    note("pay", bill.debt, key);
    if (TRIED.add(bill.debt)) throw new Retry("the answer is lost", Duration.ofMillis(bill.millis));
    return bill.debt;
  }

  static String refuse(Bill bill, String key) {
    throw new Declined();
  }

  static String refuseOnce(Bill bill, String key) throws InterruptedException {
    return TRIED.add(bill.debt) ? refuse(bill, key) : pay(bill, key);
  }

  /** Makes a payment in a lambda, which hides the bill from Pawl. */
  static String act(String name, Bank bank, Bill bill, ActOption... options) {
    return Pawl.act(name, new TypeOf<String>() {}, key -> bank.pay(bill, key), bill.refund(), options);
  }

  static String actOn(String name, Bank bank, Bill bill, ActOption... options) {
    try {
      return Pawl.actOn(name, String.class, bank::pay, bill, bill.refund(), options);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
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

  @Name("poll")
  static class Poll extends Workflow {
    public String run(Bill bill) {
      if (bill.debt.contains("=")) {
        String events = receive("vote", String.class) + receive("vote", String.class) + receive("letter", String.class);
        return act("pay", Player::pay, new Bill(bill.debt + events, 0, false));
      }
      String letter = receive("letter", String.class);
      for (String value : List.of("b", "c")) Pawl.ref(this).offer("letter", value, null);
      var time = Duration.ofMillis(bill.millis);
      var vote = Pawl.ask("vote", String.class, null, null);
      any(vote, Pawl.ask("veto", String.class, null, null), timer("end", time));
      Pawl.act("cast", key -> Pawl.answer(vote.id(), "x"));
      vote.close();
      var next = Pawl.ask("vote", String.class, null, null);
      Pawl.act("cast", key -> Pawl.answer(next.id(), "y"));
      any(Pawl.ask("veto", String.class, null, time));
      return Pawl.ref(this).tail(Poll::run, new Bill(bill.debt + "=" + letter, 0, false));
    }
  }

  @Name("plain")
  static class Plain extends Workflow {
    public Map<String, String> run(String name) {
      return new Play(Player::act).run(name);
    }
  }

  @Name("checked")
  static class Careful extends Workflow {
    public Map<String, String> run(String name) {
      return new Play(Player::actOn).run(name);
    }
  }

  public static void main(String[] args) throws IOException {
    Path folder = Path.of(System.getenv("ORDINARY"));
    programs = new ObjectMapper().readValue(folder.resolve("programs.json").toFile(), new TypeReference<>() {});
    ledger = new PrintStream(new FileOutputStream(folder.resolve("ledger").toFile(), true));
    Pawl.serve(Desk.class, Children.Foreman.class, Children.Courier.class, Errand.class, Poll.class, Plain.class, Careful.class);
    System.out.println("the player is ready");
    Pawl.await();
  }
}
