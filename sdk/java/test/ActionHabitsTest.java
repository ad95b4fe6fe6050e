import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Ordinary code in an action: it works, or Pawl names it. */
@Timeout(300)
class ActionHabitsTest {
  static final Backoff TWICE = new Backoff().attempts(2).first(Duration.ofMillis(1));
  static volatile Action<String> code;
  static volatile Backoff policy = TWICE;

  @AfterEach
  void end() {
    policy = TWICE;
  }

  static String quote(Declaration kind) {
    try {
      return act("quote", String.class, code, null, policy, kind);
    } catch (RuntimeException e) {
      return outcomeUnknown(e) + " " + e.getCause();
    }
  }

  /** Its result comes from a replay. */
  static class Quote extends Workflow {
    public String run() {
      String seen = quote(Declaration.READ_STEP);
      sleep("replay", Duration.ofDays(1));
      return seen;
    }
  }

  static class Desk extends Actor {
    public String ask() { return quote(Declaration.KEEP_STEP); }
  }

  @Test
  void theErrorAfterTheLastAttemptHasItsCause() {
    code = key -> { throw new SocketTimeoutException("Read timed out"); };
    Exploration.of(Quote.class, Desk.class).failures(0).explore(() -> {
      assertEquals("true java.net.SocketTimeoutException: Read timed out", ref(Quote.class, "a").call(Quote::run));
      assertEquals("true java.net.SocketTimeoutException: Read timed out", ref(Desk.class, "a").call(Desk::ask));
    });
  }

  @Test
  void aTimeoutOfPawlIsTheCauseToo() {
    policy = TWICE.timeout(Duration.ofMillis(1));
    code = key -> new SynchronousQueue<String>().take();
    Exploration.of(Quote.class).failures(0).explore(() -> {
      String seen = ref(Quote.class, "a").call(Quote::run);
      assertTrue(seen.startsWith("true java.util.concurrent.TimeoutException: the attempt timed out"), seen);
    });
  }

  @Test
  void aRefusalInDoubtIsNoCause() {
    var tries = new AtomicInteger();
    code = key -> { throw tries.incrementAndGet() % 2 == 1 ? new SocketTimeoutException() : new Failure("declined"); };
    Exploration.of(Desk.class).failures(0).explore(() -> assertEquals("true null", ref(Desk.class, "a").call(Desk::ask)));
  }

  @Test
  void anErrorIsAFailedTry() {
    var tries = new AtomicInteger();
    Exploration.of(Quote.class).failures(0).explore(() -> {
      for (Error error : new Error[] {new AssertionError(), new StackOverflowError(), new NoClassDefFoundError(), new OutOfMemoryError()}) {
        code = key -> {
          if (tries.incrementAndGet() % 2 == 1) throw error;
          return "7";
        };
        assertEquals("7", ref(Quote.class, error.toString()).call(Quote::run));
      }
    });
  }

  static class Exits {
    public static void main(String[] arguments) {
      code = key -> {
        System.exit(2);
        return "";
      };
      serve(Quote.class);
      ref(Quote.class, "a").call(Quote::run);
    }
  }

  @Test
  void anExitIsNamed(@TempDir Path data) throws Exception {
    var java = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(), "-cp", System.getProperty("java.class.path"), Exits.class.getName());
    java.environment().put("PAWL_ENGINE", data.toString());
    Process process = java.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    assertEquals(2, process.waitFor(), output);
    assertTrue(output.matches("(?s).*ActionHabitsTest.java:\\d+: System.exit in Quote/a ends this process.*"), output);
  }
}
