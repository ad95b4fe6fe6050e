import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** The token with which a store rejects a late write, on the real engine. */
class TryTokenTest {
  static int stored;
  static String storedToken = "";
  static volatile String lateToken; // of the first write, which the network holds back

  /** Reports whether the store has accepted the write. */
  static synchronized boolean write(int value, String token) {
    if (token.compareTo(storedToken) < 0) return false;
    stored = value;
    storedToken = token;
    return true;
  }

  static class Accumulator extends Actor {
    public boolean set(int value) {
      return act("set", Boolean.class, key -> {
        if (lateToken != null) return write(value, tryToken());
        lateToken = tryToken();
        Thread.sleep(Long.MAX_VALUE);
        return false;
      }, null, new Backoff().first(Duration.ofMillis(1)).timeout(Duration.ofMillis(200)));
    }

    public String outside() {
      return tryToken();
    }
  }

  @Test
  void aStoreRejectsAWriteThatHasOutlastedTheTimeoutOfItsTry(@TempDir Path data) {
    connect(new Options().engine("local:" + data + "?durability=process"));
    try {
      serve(Accumulator.class);
      var accumulator = ref(Accumulator.class, "a");
      for (int value = 1; value <= 3; value++) assertTrue(accumulator.call(Accumulator::set, value));
      assertFalse(write(1, lateToken));
      assertEquals(3, stored);
      assertEquals("not_in_method", assertThrows(PawlError.class, () -> accumulator.call(Accumulator::outside)).code());
    } finally {
      close();
    }
  }
}
