import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
        if (TRIES.merge(key, 1, Integer::sum) == 1) throw new Retry("503", Duration.ofSeconds(6));
      });
      return "paid " + paid + " in attempt " + current().orElseThrow().attempt();
    }
  }

  @BeforeAll
  static void open(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Payer.class);
  }

  @AfterAll
  static void end() {
    close();
  }

  @Test
  void aMethodThatHangsTimesOut() {
    assertEquals("expired", assertThrows(PawlError.class, () -> ref(Payer.class, "a").call(Payer::hang)).code());
    assertEquals(2, TRIES.get("hang"));
  }

  @Test
  void beyondAThousandWaitingActionsMethodsRest() {
    var started = IntStream.range(0, 1200).mapToObj(i -> ref(Payer.class, "p" + i).target(Payer::pay).start()).toList();
    assertEquals(Set.of("paid 1 in attempt 1", "paid 1 in attempt 2"), started.stream().map(Invocation::result).collect(Collectors.toSet()));
    assertEquals(Set.of(2), Set.copyOf(TRIES.values()));
  }
}
