import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pawl.*;

/** The code of a try ends by starting a job, which outlasts the timeout. */
class JobsTest {
  static final Duration TIMEOUT = Duration.ofMillis(200);
  static final Backoff POLICY = new Backoff().timeout(TIMEOUT);
  static final AtomicInteger BEGUN = new AtomicInteger();
  static final ExecutorService POOL = Executors.newCachedThreadPool();
  static final List<String> SEEN = new CopyOnWriteArrayList<>();
  static final Future<Void> NEVER = new FutureTask<>(() -> null);
  static volatile Runnable body;

  @Edition(2)
  static class Export extends Workflow {
    public void run() {
      body.run();
      act("mail", key -> SEEN.add("mail"));
    }
  }

  @Edition(2)
  static class Erase extends UndoFunction<Void, Void> {
    @Override
    protected List<ActOption> options() {
      return List.of(POLICY);
    }

    @Override
    public void run(Void none, String key, Void result) {
      CompletableFuture.runAsync(JobsTest::job, POOL);
    }
  }

  @Edition(3)
  static class NewExport extends Workflow {
    public void run() {
      body.run();
    }
  }

  /** A busy machine may make a try late before it starts its job, so only the fifth job counts as a repetition. It is short, and ends the test. */
  static void job() {
    if (BEGUN.incrementAndGet() == 5) {
      SEEN.add("repeated");
      return;
    }
    try {
      Thread.sleep(2 * TIMEOUT.toMillis());
      SEEN.add("job");
    } catch (InterruptedException e) {
      // The job stays undone.
    }
  }

  static Future<Void> never() {
    return NEVER;
  }

  /** Spring's methods with @Async look so. */
  static Future<Void> declaredAsFuture(String key) {
    return CompletableFuture.runAsync(JobsTest::job, POOL);
  }

  static void assertJobIsAwaited(Runnable code) {
    body = code;
    Exploration.of(Export.class, Erase.class).failures(0).explore(() -> ref(Export.class, "a").call(Export::run));
    assertEquals(List.of("job", "mail"), SEEN.stream().distinct().toList());
  }

  @BeforeEach
  void forget() {
    SEEN.clear();
    BEGUN.set(0);
  }

  @AfterAll
  static void endPool() {
    POOL.shutdownNow();
  }

  @Test
  void edition2AwaitsASubmittedJob() {
    assertJobIsAwaited(() -> act("export", key -> POOL.submit(JobsTest::job), null, POLICY));
  }

  @Test
  void theDeclaredTypeDecidesAndTheProgressTimeoutEndsToo() {
    assertJobIsAwaited(() -> act("export", JobsTest::declaredAsFuture, null, new Backoff().progressTimeout(TIMEOUT)));
  }

  @Test
  void edition2AwaitsAnyFutureOfAnUndoFunction() {
    assertJobIsAwaited(() -> {
      act("export", key -> {}, undoFinally(Erase.class));
      dropUndos();
    });
  }

  @Test
  void edition3CancelsTheJob() {
    body = () -> act("export", key -> never(), null, new Backoff().attempts(1).timeout(TIMEOUT));
    Throwable end = assertThrows(Throwable.class, () -> Exploration.of(NewExport.class).failures(0).explore(() -> ref(NewExport.class, "a").call(NewExport::run)));
    assertTrue(end.toString().contains("timed out"), end.toString());
    assertTrue(NEVER.isCancelled());
  }
}
