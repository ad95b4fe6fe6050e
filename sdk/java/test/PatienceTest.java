import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;
import policies.below.Export;

/** An action is retried until it has an answer, unless a policy limits its attempts. */
@Timeout(300)
class PatienceTest {
  static final AtomicInteger TRIES = new AtomicInteger();
  @TempDir Path data;

  static class Order extends Workflow {
    public void run() {
      act("charge", key -> {
        if (TRIES.incrementAndGet() <= 12) throw new IllegalStateException("a bug");
      }, null, EffectsTest.QUICK);
    }
  }

  @DefaultPolicy(timeout = "1h")
  static class Bounded extends Order {}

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
  void anActionIsPatientWithoutADefaultPolicy() {
    assertEquals(13, tries(Order.class));
  }

  @Test
  void aDefaultPolicyIsPatientToo() {
    assertEquals(13, tries(Bounded.class));
  }

  @Test
  void aDefaultPolicyCoversThePackagesBelow() {
    Exploration.of(Export.class).failures(0).explore(() -> assertThrows(RuntimeException.class, () -> ref(Export.class, "1").call(Export::run)));
    assertEquals(2, Export.TRIES.get());
  }
}
