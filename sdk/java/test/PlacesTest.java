import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Limits on open runs, and schedules that do not overlap, on the real engine. */
@Timeout(120)
class PlacesTest {
  static final BlockingQueue<String> EFFECTS = new LinkedBlockingQueue<>();

  @LimitRuns("CLAIMS")
  static class Claim extends Workflow {
    static final Limit CLAIMS = Limit.named("claims").share("tenant").each(1);

    public void run(String name) {
      act("open", Boolean.class, key -> EFFECTS.add("open " + name));
      receive("verdict", String.class);
      act("close", Boolean.class, key -> EFFECTS.add("close " + name));
    }
  }

  @LimitRuns("MISSING")
  static class Mistaken extends Workflow {
    public void run() {}
  }

  @BeforeEach
  void open(@TempDir Path dir) {
    EFFECTS.clear();
    connect(new Options().engine("local:" + dir));
    serve(Claim.class);
  }

  @AfterEach
  void end() {
    close();
  }

  static Invocation<?, RuntimeException> start(String tenant, String id) {
    return withLabel("tenant", tenant, () -> ref(Claim.class, id).start(Claim::run, id));
  }

  @Test
  void aRunWaitsForThePlaceOfItsTenant() throws InterruptedException {
    start("acme", "a1");
    assertEquals("open a1", EFFECTS.take());
    var second = start("acme", "a2");
    ref(Claim.class, "a2").offer("verdict", "yes", "event-2");
    start("zeta", "z1");
    assertEquals("open z1", EFFECTS.take());
    ref(Claim.class, "a1").offer("verdict", "yes", "event-1");
    second.result();
    assertEquals(List.of("close a1", "open a2", "close a2"), List.copyOf(EFFECTS));
  }

  @Test
  void firingsAreSkippedWhileARunIsOpen() throws InterruptedException {
    ref(Claim.class, "s").target(Claim::run, "s").schedule("often", When.every(Duration.ofMillis(20)).overlap(When.Overlap.SKIP));
    assertEquals("open s", EFFECTS.take());
    while (runs(Claim.class).status("canceled").list().stream().noneMatch(run -> run.why().contains("skipped:"))) Thread.sleep(10);
    assertEquals(List.of(), List.copyOf(EFFECTS));
  }

  @Keep(seconds = 1)
  static class Report extends Workflow {
    public void run() {
      String day = due().orElseThrow().toString().substring(0, 10);
      for (String step : List.of("open", "close")) act(step, Boolean.class, key -> EFFECTS.add(step + " " + day));
    }
  }

  @Test
  void aBackfillWaitsForARunAtWorkAndRefusesToRepeat() throws InterruptedException {
    serve(Report.class);
    var acme = ref(Report.class, "s");
    Instant from = Instant.parse("2020-01-01T00:00:00Z"), until = Instant.parse("2021-01-01T00:00:00Z");
    acme.target(Report::run).schedule("years", When.cron("0 0 1,2 1 *"));
    acme.backfillSchedule("years", from, until);
    for (String effect : List.of("open 2020-01-01", "close 2020-01-01", "open 2020-01-02", "close 2020-01-02")) assertEquals(effect, EFFECTS.take());
    var refusal = assertThrows(PawlError.class, () -> { // once a run is no longer kept
      while (acme.backfillSchedule("years", from, until).started().isEmpty()) Thread.sleep(50);
    });
    assertTrue(refusal.getMessage().contains("may have run before"));
    assertFalse(acme.backfillSchedule("years", from, until, true).started().isEmpty());
  }

  static class Office extends Workflow {
    public String run() {
      var acme = ref(Claim.class, "acme");
      assertEquals(Duration.ofSeconds(90), acme.schedules().get(0).within());
      assertTrue(assertThrows(PawlError.class, () -> acme.triggerSchedule("s")).getMessage().contains("in an action"));
      return act("fire", String.class, key -> acme.triggerSchedule("s", "k"));
    }
  }

  @Test
  void aWorkflowTriggersAScheduleOnlyInAnAction() {
    serve(Office.class);
    var acme = ref(Claim.class, "acme");
    acme.target(Claim::run, "s").schedule("s", When.every(Duration.ofHours(1)).within(Duration.ofSeconds(90)));
    assertEquals(ref(Office.class, "1").start(Office::run).result(), acme.triggerSchedule("s", "k"));
    assertEquals(1, runs(Claim.class).list().size());
  }

  @Test
  void theAnnotationNeedsItsField() {
    assertTrue(assertThrows(PawlError.class, () -> serve(Mistaken.class)).getMessage().contains("needs the field static final Limit MISSING"));
  }
}
