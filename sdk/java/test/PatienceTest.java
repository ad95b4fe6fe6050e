import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Edition 3 is patient without a further line. */
@Edition(3)
@Timeout(300)
class PatienceTest {
  static final AtomicInteger TRIES = new AtomicInteger();
  @TempDir Path data;

  static class Order extends Workflow {
    public void run() {
      act("charge", key -> {
        if (TRIES.incrementAndGet() <= 12) throw new IllegalStateException("a bug");
      }, null, EditionTest.QUICK);
    }
  }

  @DefaultPolicy(timeout = "1h")
  static class Bounded extends Order {}

  @Edition(2)
  static class Older extends Order {}

  <W extends Order> int tries(Class<W> code) {
    TRIES.set(0);
    close();
    connect(new Options().engine("local:" + data + "?durability=process"));
    try {
      serve(code);
      ref(code, "1").call(Order::run);
    } finally {
      close();
    }
    return TRIES.get();
  }

  @Test
  void theEditionAloneIsPatient() {
    assertEquals(13, tries(Order.class));
  }

  @Test
  void aDefaultPolicyIsPatientToo() {
    assertEquals(13, tries(Bounded.class));
  }

  @Test
  void aMixtureOfEditionsIsRefused() {
    String text = assertThrows(PawlError.class, () -> Exploration.of(Older.class, Order.class).explore(() -> {})).getMessage();
    assertTrue(text.matches(".*Order has edition 3, and .*Older has edition 2.*put @Edition\\(3\\).*"), text);
  }
}
