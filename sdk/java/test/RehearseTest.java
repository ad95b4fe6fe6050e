import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** A next release is rehearsed on open runs, while the present release hosts them. */
@Timeout(300)
class RehearseTest {
  static final AtomicInteger EFFECTS = new AtomicInteger();
  static final Semaphore ASKED = new Semaphore(0);

  @TempDir Path data;

  @Name("order")
  static class Present extends Workflow {
    public void run(int item) {
      actOn("charge", (cents, key) -> EFFECTS.incrementAndGet(), 100 * item);
      var go = ask("go", Boolean.class, item, Duration.ofDays(1));
      ASKED.release();
      go.await();
    }
  }

  @Name("order")
  static class Changed extends Workflow {
    public void run(int item) {
      if (item == 2) actOn("audit", (what, key) -> EFFECTS.incrementAndGet(), item);
      actOn("charge", (cents, key) -> EFFECTS.incrementAndGet(), Math.min(100 * item, 250));
      ask("go", Boolean.class, item, Duration.ofDays(1)).await();
    }
  }

  static class Prices extends Actor {
    public int of(int item) { return EFFECTS.incrementAndGet(); }
  }

  @Name("order")
  static class Counting extends Workflow {
    public void run(int item) {
      int count = actOn("count", Integer.class, (what, key) -> EFFECTS.incrementAndGet(), item);
      int price = ref(Prices.class, "us").call(Prices::of, item);
      actOn("charge", (cents, key) -> EFFECTS.addAndGet(count + price), Math.min(100 * item, 250));
      ask("go", Boolean.class, item, Duration.ofDays(1)).await();
    }
  }

  @Name("order")
  static class Injected extends Workflow {
    private final transient Runnable service;

    Injected(Runnable service) { this.service = service; }

    public void run(int item) { service.run(); }
  }

  @BeforeEach
  void openRuns() throws InterruptedException {
    close(Duration.ofMillis(1));
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Present.class);
    ASKED.drainPermits();
    for (int item = 0; item < 4; item++) ref(Present.class, "" + item).start(Present::run, item);
    ASKED.acquire(4);
    EFFECTS.set(0);
  }

  @AfterEach
  void nothingHasHappened() {
    close(Duration.ofMillis(1));
    assertEquals(0, EFFECTS.get());
  }

  @Name("order")
  static class OfText extends Workflow {
    public void run(String item) {}
  }

  @Test
  void checkShowsNoValueThatATypeRefuses() {
    String misfits = String.join(" ", check(List.of(OfText.class)));
    assertLinesMatch(List.of(".*input is \\.\\.\\., not of the type String.*"), List.of(misfits));
    assertEquals(misfits, misfits.replaceAll(" is \\d", ""));
  }

  @Test
  void checkCountsTheRunsByVerdict() {
    assertEquals(List.of(), check(List.of(Present.class)));
    assertEquals("order: 2 continue; 1 would park at \"charge\": the code has a new step before it, or in its place; "
        + "1 would park at \"charge\": the input differs",
        rehearse(Actor.Factory.PLAIN, List.of(Changed.class), 0).summary());
    assertLinesMatch(List.of(".*order/2: .*audit.*", ".*order/3: .* has a different input than the recorded one.*"), check(List.of(Changed.class)));
    assertEquals(List.of(), check(List.of(Changed.class), "order.charge"));
    assertEquals(1, rehearse(Actor.Factory.PLAIN, List.of(Present.class), 3).omitted());
  }

  @Test
  void newStepsWithNumbersAsResultsParkTheRuns() {
    assertLinesMatch(List.of(".*would park at \"charge\".*"), check(List.of(Prices.class, Counting.class), "order.count", "order.Prices.of"));
  }

  @Test
  void aWorkflowWithServicesIsRehearsedOnlyWithAFactory() {
    assertLinesMatch(List.of("the check cannot build the workflow order, which has 4 open runs.*"), check(List.of(Injected.class)));
    assertEquals(List.of(), check(List.of(Injected.class), "order"));
    assertLinesMatch(List.of(".*4 would park at \"charge\".*"), check(type -> new Injected(() -> {}), List.of(Injected.class)));
  }

  @Test
  void aSavedRunNeedsNoEngine() throws Exception {
    Path file = data.resolve("run.json");
    assertEquals(0, new ProcessBuilder(System.getenv("PAWL_BIN"), "--engine", data.toString(), "invocations", "save", "order/3", file.toString()).start().waitFor());
    close(Duration.ofMillis(1));
    assertEquals("goes_on", rehearse(Actor.Factory.PLAIN, List.of(Present.class), file).verdicts().get(0).forecast());
    assertEquals("charge", rehearse(Actor.Factory.PLAIN, List.of(Changed.class), file).verdicts().get(0).step());
  }
}
