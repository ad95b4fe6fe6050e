import static pawl.Pawl.actOn;
import static pawl.Pawl.ref;
import static pawl.Pawl.serve;

import java.time.Duration;
import pawl.Actor;
import pawl.Failure;
import pawl.Name;
import pawl.Workflow;

/** Each run has two steps with equal errors, and then fails as its input says. */
@Name("cards")
@SuppressWarnings("serial")
public class Cards extends Workflow {
  public static class Declined extends Failure {
    Declined() {
      super("declined");
    }
  }

  public static class Rejected extends Failure {
    Rejected() {
      super("the review has declined it");
    }
  }

  public static class Till extends Actor {
    public String pay(String card) {
      throw new Declined();
    }
  }

  public static class Child extends Workflow {
    public String run(String card) {
      throw new Declined();
    }
  }

  private static void decline(String card, String key) {
    throw new Declined();
  }

  private Failure errorOfStep(String how, String card) {
    try {
      switch (how) {
        case "call" -> ref(Till.class, "t").call(Till::pay, card);
        case "delegate" -> ref(Child.class, card).delegate("pay", Child::run, card).await();
        case "wait" -> receive("pay", String.class, Duration.ofMillis(1));
        default -> actOn("pay", Cards::decline, card);
      }
    } catch (Failure e) {
      return e;
    }
    throw new AssertionError("the step has succeeded");
  }

  public void run(String how) {
    Failure first = errorOfStep(how, "A");
    Failure second = errorOfStep(how, "C");
    sleep("grace", Duration.ZERO);
    var rejected = new Rejected();
    switch (how) {
      case "own" -> {}
      case "second" -> throw second;
      case "group" -> rejected.addSuppressed(first);
      case "equal" -> throw new Declined();
      default -> rejected.initCause(first);
    }
    throw rejected;
  }

  public static void main(String[] arguments) throws InterruptedException {
    serve(Till.class, Child.class, Cards.class);
    for (String how : arguments) {
      try {
        ref(Cards.class, how).start(Cards::run, how).result();
      } catch (Failure expected) {
        // The test reads the plan of its redo.
      }
    }
    System.out.println("all have failed");
    Thread.currentThread().join();
  }
}
