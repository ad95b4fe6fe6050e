import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;
import static pawl.Workflow.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pawl.*;

/** Runs on the real engine, most of which meet a second release. */
@Timeout(300)
class ReleaseTest {
  static final Ref<WorkflowTest.Tally> TALLY = WorkflowTest.TALLY;
  static final Map<String, String> PAID = new ConcurrentHashMap<>(); // by idempotency key
  static volatile Code<Object, ?> code;
  static volatile boolean dateHasPassed;

  @TempDir Path data;

  record Cents(int cents) {}

  record Amount(int amount) {}

  record Booking(String date) {
    Booking {
      if (dateHasPassed && !(date.equals("lenient") && replaying())) throw new IllegalArgumentException("the date must be in the future");
    }
  }

  static class Flow extends Workflow {
    public String run(Booking booking) throws Exception { return String.valueOf(code.run()); }
  }

  /** Returns code with a step for each word. A number is added to the tally, and has an undo. */
  static Code<Object, ?> scripted(String script) {
    return () -> {
      for (String word : script.split(" ")) {
        switch (word) {
          case "wait" -> receive("go", Boolean.class);
          case "bug" -> throw new IllegalStateException("a bug");
          case "cents" -> act("quote", Cents.class, key -> new Cents(500));
          case "amount" -> act("quote", Amount.class, key -> new Amount(500));
          case "a", "b", "patch" -> {
            if (!word.equals("patch") || patched("audit")) actOn("pay", (debt, key) -> PAID.put(key, debt), word);
          }
          default -> TALLY.target(WorkflowTest.Tally::add, Integer.valueOf(word)).callWithUndo(TALLY.target(WorkflowTest.Tally::add, -Integer.valueOf(word)));
        }
      }
      return "done";
    };
  }

  void deploy(Code<Object, ?> release) {
    close(Duration.ofMillis(1));
    code = release;
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Flow.class, WorkflowTest.Tally.class);
  }

  @AfterEach
  void end() {
    close(Duration.ofMillis(1));
    PAID.clear();
    dateHasPassed = false;
  }

  static Invocation<String, Exception> start(Ref<Flow> flow, String date) {
    return flow.start(Flow::run, new Booking(date));
  }

  static void awaitQuestion(Invocation<?, ?> run) {
    while (!run.status().why().contains("waits for go")) LockSupport.parkNanos(5_000_000);
  }

  static void assertParked(Invocation<?, ?> run, String why) {
    var error = assertThrows(PawlError.class, run::result);
    assertEquals("parked", run.status().status());
    assertTrue(run.status().why().contains(why), error::getMessage);
  }

  void resume(Invocation<?, ?> run) throws Exception {
    assertEquals(0, new ProcessBuilder(System.getenv("PAWL_BIN"), "invocations", "resume", run.id(), "--engine", data.toString()).start().waitFor());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      100 wait     | 2 100 wait           | new step          | 100 []
      1 2 wait     | 2 1 wait 4           |                   | 7 []
      a wait b     | patch a wait patch b |                   | 0 [a, b, patch]
      1 wait 2     | 2 wait 1             | has a different input | 3 []
      a wait 2     | wait 2               | no longer reaches | 2 [a]
      1 cents wait | 1 amount wait        | .cents            | 1 []
      1 wait       | 1 wait bug           | a bug             | 1 []
      """)
  void aRunIsRightOrParkedUnharmed(String first, String second, String parked, String books) throws Exception {
    deploy(scripted(first));
    var flow = ref(Flow.class, "a");
    var run = start(flow, "may");
    awaitQuestion(run);
    deploy(scripted(second));
    flow.offer("go", true, "click");
    if (parked != null) {
      assertParked(run, parked);
      code = scripted(first);
      resume(run);
    }
    assertEquals("done " + books, run.result() + " " + TALLY.call(WorkflowTest.Tally::add, 0) + " " + PAID.values().stream().sorted().toList());
  }

  @Test
  void anOperatorAcceptsALostMemberForGood() throws Exception {
    deploy(scripted("cents wait wait"));
    var flow = ref(Flow.class, "a");
    var run = start(flow, "may");
    awaitQuestion(run);
    deploy(scripted("amount wait wait"));
    flow.offer("go", true, "first");
    assertParked(run, "--accept recorded");
    var resume = new ProcessBuilder(System.getenv("PAWL_BIN"), "invocations", "resume", run.id(), "--accept", "recorded", "--engine", data.toString());
    assertEquals(0, resume.start().waitFor());
    awaitQuestion(run);
    deploy(code);
    flow.offer("go", true, "second");
    assertEquals("done", run.result());
  }

  @Test
  void onlyACertainFailureIsARefusal() throws Exception {
    List<RuntimeException> errors = List.of(new Failure("declined"), new NotDone("429"), new Retry("503"));
    deploy(() -> errors.stream().map(error -> isRefusal(assertThrows(RuntimeException.class, () -> {
      act("charge", key -> { throw error; }, null, new Backoff().attempts(1));
    }))).toList());
    assertEquals("[true, false, false]", start(ref(Flow.class, "a"), "may").result());
  }

  @Test
  void anInputThatItsConstructorNoLongerAcceptsSendsNoUndo() throws Exception {
    deploy(scripted("1 wait"));
    var dates = List.of("strict", "lenient");
    var runs = dates.stream().map(date -> start(ref(Flow.class, date), date)).toList();
    runs.forEach(ReleaseTest::awaitQuestion);
    dateHasPassed = true;
    deploy(code);
    dates.forEach(date -> ref(Flow.class, date).offer("go", true, "click"));
    assertParked(runs.get(0), "in the future");
    assertEquals("done 2", runs.get(1).result() + " " + TALLY.call(WorkflowTest.Tally::add, 0));
  }

  @Test
  void theLimitOfStepsParksAndEachActionRunsOnce() {
    var inserted = new AtomicInteger();
    deploy(() -> {
      while (true) act("insert", key -> inserted.incrementAndGet());
    });
    assertParked(start(ref(Flow.class, "a"), "may"), "atched");
    assertEquals(10_000, inserted.get());
  }

  @Test
  void aShortWaitStaysInMemory() throws Exception {
    var tops = new AtomicInteger();
    deploy(() -> {
      tops.incrementAndGet();
      act("upload", key -> {
        if (PAID.put(key, "tried") == null) throw new Retry("busy", Duration.ofSeconds(4));
      });
      return tops;
    });
    assertEquals("1", start(ref(Flow.class, "a"), "may").result());
  }

  @Test
  void doubtOutlastsAWait() throws Exception {
    var charging = new CountDownLatch(1);
    deploy(() -> act("charge", Boolean.class, key -> {
      charging.countDown();
      new CountDownLatch(1).await();
      return true;
    }));
    var run = start(ref(Flow.class, "a"), "may");
    charging.await();
    deploy(() -> {
      var error = assertThrows(RuntimeException.class, () -> act("charge", key -> { throw new Failure("declined"); }));
      boolean isUnknown = outcomeUnknown(error);
      receive("go", Boolean.class, Duration.ofDays(1));
      return isUnknown;
    });
    awaitQuestion(run);
    deploy(code);
    ref(Flow.class, "a").offer("go", true, "click");
    assertEquals("true", run.result());
  }
}
