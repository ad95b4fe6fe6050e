import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Time-outs and rests of methods on the real engine, which PAWL_BIN names. */
class RetriesTest {
  static final Map<String, Integer> TRIES = new ConcurrentHashMap<>();

  static class Payer extends Actor {
    static final Backoff BRIEF = new Backoff().attempts(2).first(Duration.ofMillis(1)).timeout(Duration.ofMillis(500));
    int paid;

    @Retried("BRIEF")
    public void hang() throws InterruptedException {
      TRIES.merge("hang", 1, Integer::sum);
      Thread.sleep(Long.MAX_VALUE);
    }

    public String pay() {
      paid++;
      act("charge", key -> {
        if (TRIES.merge(key, 1, Integer::sum) < 3) throw new Retry("503", Duration.ofMinutes(1));
      });
      return "paid " + paid + " in attempt " + current().orElseThrow().attempt();
    }
  }

  @Test
  void aMethodThatHangsTimesOut(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    try {
      serve(Payer.class);
      assertEquals("expired", assertThrows(Expired.class, () -> ref(Payer.class, "a").call(Payer::hang)).code());
    } finally {
      close();
    }
    assertEquals(2, TRIES.get("hang"));
  }

  @Test
  void aMethodRestsWithoutEffects() {
    Exploration.of(Payer.class).failures(0).rests().explore(() -> assertEquals("paid 1 in attempt 3", ref(Payer.class, "a").call(Payer::pay)));
  }
}
