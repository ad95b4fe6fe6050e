import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** A fixed release resumes a chain of reminders, on the real engine. */
@Timeout(120)
class ReminderChainTest {
  static final CountDownLatch BUG = new CountDownLatch(1);
  static final CountDownLatch THIRD_TICK = new CountDownLatch(1);
  static volatile boolean hasBug = true;

  static void arm() {
    ref(Meter.class, "m").target(Meter::tick).schedule("tick", When.at(Instant.now()));
  }

  static class Meter extends Actor {
    int ticks;

    public void tick() {
      if (hasBug) {
        BUG.countDown();
        throw new IllegalStateException("a typo");
      }
      if (++ticks < 3) arm();
      else THIRD_TICK.countDown();
    }

    public int count() {
      return ticks;
    }
  }

  @Test
  void aFixedReleaseResumesAChainThatAnExceptionHasEnded(@TempDir Path data) throws InterruptedException {
    try {
      connect(new Options().engine("local:" + data + "?durability=process").version("v1"));
      serve(Meter.class);
      arm();
      BUG.await();
      assertEquals(0, ref(Meter.class, "m").call(Meter::count)); // it runs after the failure is recorded
      close();

      hasBug = false;
      connect(new Options().engine("local:" + data + "?durability=process").version("v2"));
      serve(Meter.class);
      THIRD_TICK.await();
      assertEquals(3, ref(Meter.class, "m").call(Meter::count));
    } finally {
      close();
    }
  }
}
