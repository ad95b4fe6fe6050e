import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import pawl.*;

/** Edition 3 is patient without a further line. */
@Edition(3)
class PatienceTest {
  static final AtomicInteger TRIES = new AtomicInteger();

  static class Order extends Workflow {
    public void run() {
      try {
        act("charge", key -> {
          if (TRIES.incrementAndGet() <= 12) throw new IllegalStateException("a bug");
        });
      } catch (RuntimeException e) {
        if (!outcomeUnknown(e)) throw e;
      }
    }
  }

  @DefaultPolicy(attempts = 11)
  static class Bounded extends Order {}

  @Edition(2)
  static class Older extends Order {}

  static <W extends Order> int tries(Class<W> code) {
    TRIES.set(0);
    Exploration.of(code).failures(0).explore(() -> ref(code, "1").call(Order::run));
    return TRIES.get();
  }

  @Test
  void theEditionAloneIsPatient() {
    assertEquals(13, tries(Order.class));
  }

  @Test
  void aDefaultPolicyAddsMembers() {
    assertEquals(11, tries(Bounded.class));
  }

  @Test
  void aMixtureOfEditionsIsRefused() {
    String text = assertThrows(PawlError.class, () -> Exploration.of(Older.class, Order.class).explore(() -> {})).getMessage();
    assertTrue(text.matches(".*Order has edition 3, and .*Older has edition 2.*put @Edition\\(3\\).*"), text);
  }
}
