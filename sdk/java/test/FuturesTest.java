import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import pawl.*;

/** The forms in which an action without a result can return a future. */
class FuturesTest {
  static final CompletableFuture<String> NEVER = new CompletableFuture<>();

  @SuppressWarnings("serial")
  static class Declined extends Failure {
    Declined(String form) {
      super(form);
    }
  }

  interface Bank {
    CompletionStage<Void> charge(String form, String key);
  }

  static class Order extends Workflow {
    private CompletableFuture<Void> own(String form, String key) {
      return failedFuture(new Declined(form));
    }

    public List<String> run(long cents) {
      Bank bank = this::own;
      var declined = new ArrayList<String>();
      for (Runnable form : List.<Runnable>of(
          () -> actOn("a", this::own, "private"),
          () -> actOn("b", bank::charge, "interface"),
          () -> actOn("c", (text, key) -> own(text + cents, key), "this and "),
          () -> act("d", key -> bank.charge(cents > 0 ? "branch" : "", key)),
          () -> act("e", key -> CompletableFuture.runAsync(() -> {}).thenCompose(none -> own("nested", key))),
          () -> act("f", key -> {
            String text = "block";
            own(text, key);
          }),
          () -> act("g", key -> key.length()))) {
        try {
          form.run();
        } catch (Declined e) {
          declined.add(e.getMessage());
        }
      }
      return declined;
    }
  }

  static class Hanging extends Workflow {
    public void run() {
      act("charge", key -> NEVER.toCompletableFuture(), null, new Backoff().attempts(1).timeout(Duration.ofMillis(1)));
    }
  }

  @Test
  void eachFormIsAwaited() throws Exception {
    var forms = List.of("private", "interface", "this and 7", "branch", "nested", "block");
    Exploration.of(Order.class).failures(0).explore(() -> assertEquals(forms, ref(Order.class, "a").call(Order::run, 7L)));
  }

  @Test
  void aTimeOutCancelsTheFuture() throws Exception {
    Exploration.of(Hanging.class).failures(0).explore(() -> {
      assertTrue(outcomeUnknown(assertThrows(RuntimeException.class, () -> ref(Hanging.class, "a").call(Hanging::run))));
    });
    assertTrue(NEVER.isCancelled());
  }
}
