package manual;

import static pawl.Pawl.*;

import java.time.*;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import pawl.*;

/** Runs the snippet of a fake whose requests take time. */
class SlowBank {
  // snippet: slow-request
  static final Map<String, Instant> LANDINGS = new ConcurrentHashMap<>(); // when each charge takes effect, by idempotency key

  static String charge(String card, String key) {
    LANDINGS.put(key, now().plusSeconds(1));
    Exploration.advance(Duration.ofSeconds(1));
    return "paid";
  }

  static class Refund extends UndoFunction<String, String> {
    public void run(String card, String key, String receipt) {
      if (!LANDINGS.getOrDefault(key, now()).isAfter(now())) LANDINGS.remove(key); // a refund that arrives before the charge does nothing
    }
  }
  // end of snippet

  static class Sale extends Workflow {
    public void run(String card) {
      actOn("charge", String.class, SlowBank::charge, card, undo(Refund.class));
      throw new Failure("sold out");
    }
  }

  static void main() {
    Exploration.of(Sale.class, Refund.class).failures(1).cancels(1).lostAnswers(1).explore(() -> {
      LANDINGS.clear();
      ref(Sale.class, "1").start(Sale::run, "visa");
      Exploration.advance(Duration.ofHours(1));
      if (!LANDINGS.isEmpty()) throw new AssertionError(LANDINGS);
    });
  }
}
