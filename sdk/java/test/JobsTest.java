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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pawl.*;

/** The code of a try ends by starting a job. */
class JobsTest {
  static final Duration TIMEOUT = Duration.ofMillis(200);
  static final ExecutorService POOL = Executors.newCachedThreadPool();
  static final List<String> SEEN = new CopyOnWriteArrayList<>();
  static final Future<Void> NEVER = new FutureTask<>(() -> null);
  static volatile Runnable body;

  static class Export extends Workflow {
    public void run() {
      body.run();
      act("mail", key -> SEEN.add("mail"));
    }
  }

  static class Erase extends UndoFunction<Void, Void> {
    @Override
    public void run(Void none, String key, Void result) {
      CompletableFuture.runAsync(JobsTest::job, POOL);
    }
  }

  /** It takes time, so that a step which does not wait for it comes first. */
  static void job() {
    try {
      Thread.sleep(TIMEOUT.toMillis());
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
  }

  @AfterAll
  static void endPool() {
    POOL.shutdownNow();
  }

  @Test
  void aSubmittedJobIsAwaited() {
    assertJobIsAwaited(() -> act("export", key -> POOL.submit(JobsTest::job)));
  }

  @Test
  void aResultThatIsDeclaredAsFutureIsAwaited() {
    assertJobIsAwaited(() -> act("export", JobsTest::declaredAsFuture));
  }

  @Test
  void anyFutureOfAnUndoFunctionIsAwaited() {
    assertJobIsAwaited(() -> {
      act("export", key -> {}, undoFinally(Erase.class));
      dropUndos();
    });
  }

  @Test
  void aTimeoutCancelsTheJob() {
    body = () -> act("export", key -> never(), null, new Backoff().attempts(1).timeout(TIMEOUT));
    Throwable end = assertThrows(Throwable.class, () -> Exploration.of(Export.class).failures(0).explore(() -> ref(Export.class, "a").call(Export::run)));
    assertTrue(end.toString().contains("timed out"), end.toString());
    assertTrue(NEVER.isCancelled());
  }
}
