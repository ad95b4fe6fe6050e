import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** What a handler of Failure catches, in new runs and in those that an earlier release of Pawl has begun. */
@Timeout(300)
class FailureHandlersTest {
  @TempDir Path data;

  static class Till extends Actor {
    public void decline() { throw new Failure("no"); }
    public void crash() { throw new IllegalStateException("a bug"); }
  }

  static class Order extends Workflow {
    static volatile boolean isOfEarlierPawl;

    public String run(String step) {
      if (isOfEarlierPawl) EarlierPawl.recordNothingAboutErrors();
      String handler = handlerOf(step.equals("crash") ? () -> ref(Till.class, "t").call(Till::crash) : () -> receive("never", String.class, Duration.ofMillis(1)));
      receive("go", Boolean.class, Duration.ofDays(1));
      return handler;
    }
  }

  static String handlerOf(Runnable step) {
    try {
      step.run();
      return "none";
    } catch (Failure e) {
      return "Failure";
    } catch (RuntimeException e) {
      return "other";
    }
  }

  @BeforeEach
  void deploy() {
    close();
    connect(new Options().engine("local:" + data + "?durability=process"));
    serve(Till.class, Order.class);
  }

  @AfterEach
  void end() {
    close(Duration.ofMillis(1));
  }

  /** Returns a run that has handled its error, and is replayed. */
  Invocation<String, ?> replayed(String step, boolean isOld) {
    Order.isOfEarlierPawl = isOld;
    var run = ref(Order.class, step).start(Order::run, step);
    while (!run.status().why().contains("waits for go")) LockSupport.parkNanos(5_000_000);
    close(Duration.ofMillis(1));
    Order.isOfEarlierPawl = false;
    deploy();
    ref(Order.class, step).offer("go", true, "go");
    return ref(Order.class, step).attach(Order::run);
  }

  @Test
  void aClientCatchesOnlyDeclaredErrors() {
    var canceled = ref(Order.class, "a").start(Order::run, "crash");
    canceled.cancel("withdrawn");
    List<Runnable> steps = List.of(() -> ref(Till.class, "t").call(Till::decline), () -> ref(Till.class, "t").call(Till::crash), canceled::result);
    assertEquals(List.of("Failure", "other", "other"), steps.stream().map(FailureHandlersTest::handlerOf).toList());
  }

  @Test
  void aNewRunKeepsItsBranch() throws Exception {
    assertEquals(List.of("other", "Failure"), List.of(replayed("crash", false).result(), replayed("expire", false).result()));
  }

  @Test
  void anOldRunWhoseHandlerMayChangeIsParkedUntilThatIsAccepted() throws Exception {
    var run = replayed("crash", true);
    assertTrue(assertThrows(PawlError.class, run::result).getMessage().contains("is no longer a Failure"));
    var resume = new ProcessBuilder(System.getenv("PAWL_BIN"), "invocations", "resume", run.id(), "--accept", "recorded", "--engine", data.toString());
    assertEquals(0, resume.start().waitFor());
    assertEquals("other", run.result());
  }

  @Test
  void anOldRunWhoseHandlerStaysContinues() throws Exception {
    assertEquals("Failure", replayed("expire", true).result());
  }
}
