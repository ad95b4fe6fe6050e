import static org.junit.jupiter.api.Assertions.*;
import static pawl.Pawl.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import pawl.*;

/** Actions, replays and undos on the real engine. Each case is judged by the effects that the outside has seen. */
@Timeout(300)
class EffectsTest {
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();
  static final LinkedBlockingQueue<RuntimeException> ERRORS = new LinkedBlockingQueue<>(); // of the next tries
  static final Backoff QUICK = new Backoff().first(Duration.ofMillis(1)).max(Duration.ofMillis(1));
  static final Logger LOGGER = Logger.getLogger("pawl");
  @TempDir Path data;

  final List<LogRecord> lines = new CopyOnWriteArrayList<>();
  final Handler collector = new Handler() {
    public void publish(LogRecord line) {
      lines.add(line);
    }

    public void flush() {}

    public void close() {}
  };

  static void effect(String name) {
    actOn(name, (what, key) -> { EFFECTS.add(what); }, name);
  }

  static class Refund extends UndoFunction<Void, Void> {
    public void run(Void input, String key, Void result) {
      EFFECTS.add("refund");
    }
  }

  /** Tries a second card after any Failure, as a careless program does. */
  @Name("order")
  static class Order extends Workflow {
    public void run() {
      try {
        act("charge", key -> {
          EFFECTS.add("try");
          if (!ERRORS.isEmpty()) throw ERRORS.remove();
        }, undo(Refund.class), QUICK);
      } catch (Failure e) {
        effect("second card");
      }
    }
  }

  @BeforeEach
  void begin() {
    close(Duration.ofMillis(1));
    EFFECTS.clear();
    ERRORS.clear();
    LOGGER.addHandler(collector);
  }

  @AfterEach
  void end() {
    close(Duration.ofMillis(1));
    LOGGER.removeHandler(collector);
  }

  @SafeVarargs
  final void deploy(String version, Class<? extends Actor>... code) {
    close(Duration.ofMillis(1));
    connect(new Options().engine("local:" + data + "?durability=process").version(version));
    serve(code);
  }

  String settled() {
    for (;; LockSupport.parkNanos(10_000_000)) {
      String status = runs(Order.class).list().get(0).status();
      if (status.equals("failed")) runs(Order.class).waitUndos("1");
      if (List.of("done", "failed", "parked", "canceled").contains(status)) return status + " " + EFFECTS;
    }
  }

  String outcome(Class<? extends Workflow> code, RuntimeException... errors) {
    ERRORS.addAll(List.of(errors));
    deploy("v1", code, Refund.class);
    ref(Order.class, "1").target(Order::run).start();
    return settled();
  }

  static class BrokenStock extends Workflow {
    public void run() {
      throw new IllegalStateException("a bug");
    }
  }

  @Name("order")
  static class Reservation extends Workflow {
    public void run() {
      act("ask", key -> {
        EFFECTS.add("try");
        ref(BrokenStock.class, "a").target(BrokenStock::run).startAndRequest("reserve", 1, key, String.class, null);
      }, null, QUICK);
    }
  }

  @Test
  void theActionOfAWorkflowGoesOnAskingAParkedRun() {
    deploy("v1", Reservation.class, BrokenStock.class);
    ref(Order.class, "1").target(Order::run).start();
    while (EFFECTS.size() < 12) assertFalse(List.of("parked", "failed").contains(runs(Order.class).list().get(0).status()));
  }

  static class Mailer extends Actor {
    public void send(String text) {
      EFFECTS.add(text);
    }
  }

  @Name("order")
  static class Announcement extends Workflow {
    public void run() {
      actOn("look", (what, key) -> { EFFECTS.add(what); }, "look", null, Declaration.READ_STEP);
      ref(Mailer.class, "m").target(Mailer::send, "mail").declared(Declaration.KEEP_STEP).tell();
      ref(Mailer.class, "m").offer("note", 1, null, Declaration.KEEP_STEP);
      receive("go", Boolean.class);
    }
  }

  @Test
  void aRedoGoesBackOverADeclaredTellAndOffer() throws Exception {
    deploy("v1", Announcement.class, Mailer.class);
    ref(Order.class, "1").target(Order::run).start();
    while (!EFFECTS.contains("mail") || !runs(Order.class).list().get(0).at().contains("go")) LockSupport.parkNanos(10_000_000);
    assertEquals(0, new ProcessBuilder(System.getenv("PAWL_BIN"), "runs", "redo", "order/1", "--from", "look", "--yes", "--engine", data.toString()).start().waitFor());
    ref(Order.class, "1").offer("go", true, null);
    assertEquals("done [look, mail, look]", settled());
  }

  @Test
  void anActionOutlastsAShortOutage() {
    assertEquals("done [try, try, try]", outcome(Order.class, new IllegalStateException("503"), new IllegalStateException("500")));
  }

  @Test
  void aFailureIsARefusal() {
    assertEquals("done [try, second card]", outcome(Order.class, new Failure("declined")));
  }

  @Name("order")
  @DefaultPolicy(attempts = 10)
  static class BoundedOrder extends Order {}

  @Test
  void unexpectedErrorsThatSpendTheAttemptsParkTheRunAndOneIsLogged() {
    var error = new IllegalStateException("the bank answers 503");
    assertEquals("parked " + Collections.nCopies(10, "try"), outcome(BoundedOrder.class, Collections.nCopies(11, error).toArray(RuntimeException[]::new)));
    close();
    List<LogRecord> thrown = lines.stream().filter(line -> line.getThrown() == error).toList();
    assertEquals(1, thrown.size());
    assertTrue(thrown.get(0).getMessage().startsWith("the action \"charge\" of order/1 has thrown"));
    assertTrue(lines.stream().anyMatch(line -> line.getLevel() == Level.WARNING && line.getMessage().contains("action=charge")), "the engine has logged the retry");
  }

  @Test
  void aRefusalAfterATryWithoutAnAnswerIsNoFailure() {
    assertEquals("failed [try, try, refund]", outcome(Order.class, new Retry("no answer"), new Failure("declined")));
    var error = assertThrows(RuntimeException.class, () -> ref(Order.class, "1").call(Order::run));
    assertTrue(outcomeUnknown(error) && !(error instanceof Failure));
  }

  @Test
  void exploreFailsWithTheErrorOfAnActionThatWouldBeParked() {
    ERRORS.addAll(Collections.nCopies(10, new IllegalStateException("a typo")));
    var exploration = Exploration.of(BoundedOrder.class, Refund.class).failures(0);
    assertTrue(assertThrows(AssertionError.class, () -> exploration.explore(() -> ref(Order.class, "1").call(Order::run))).getMessage().contains("a typo"));
  }

  @Name("order")
  static class Late extends Workflow {
    public void run() {
      act("copy", key -> {
        if (savedProgress(String.class).map(EFFECTS::add).isPresent()) return;
        while (!cancelled()) LockSupport.parkNanos(1_000_000);
        saveProgress("job 7");
        EFFECTS.add("a further chunk");
      }, null, QUICK.timeout(Duration.ofMillis(500)));
    }
  }

  @Test
  void progressAfterATimeOutIsRecordedAndEndsTheLoop() {
    assertEquals("done [job 7]", outcome(Late.class));
  }

  @Name("order")
  static class Endless extends Workflow {
    public void run() {
      act("copy", key -> {
        CompletableFuture.runAsync(() -> ref(Order.class, "1").cancel("enough"));
        for (int chunk = 0; ; chunk++) {
          saveProgress(chunk);
          LockSupport.parkNanos(1_000_000);
        }
      });
    }
  }

  @Test
  void progressAfterACancelEndsTheLoop() {
    assertEquals("canceled []", outcome(Endless.class));
  }

  static class Ledger extends Actor {
    String receipt;

    public void charge() {
      act("charge", key -> { receipt = key; });
      effect("ship");
    }

    public void book() {
      EFFECTS.add("book");
    }
  }

  @Test
  void aChangeOfAFieldInAnActionIsRefused() {
    deploy("v1", Ledger.class);
    assertTrue(assertThrows(PawlError.class, () -> ref(Ledger.class, "a").call(Ledger::charge)).getMessage().contains("changes Ledger.receipt"));
    assertEquals(List.of(), EFFECTS);
  }

  @Name("order")
  static class Threaded extends Workflow {
    public void run() throws InterruptedException {
      var thread = new Thread(() -> assertThrows(PawlError.class, () -> ref(Ledger.class, "a").call(Ledger::book)));
      thread.start();
      thread.join();
    }
  }

  @Test
  void aCallOnAThreadOfAWorkflowIsRefused() {
    deploy("v1", Threaded.class, Ledger.class);
    ref(Order.class, "1").target(Order::run).start();
    assertEquals("parked []", settled());
  }

  /** Lets a run wait for the event go under one release, and continue under the next. */
  String upgraded(Class<? extends Workflow> old, Class<? extends Workflow> next) {
    deploy("v1", old);
    ref(Order.class, "1").offer("claim", new Webhook(5, "v3"), "claim");
    ref(Order.class, "1").target(Order::run).start();
    awaitGo();
    deploy("v2", next);
    ref(Order.class, "1").offer("go", true, "go");
    return settled();
  }

  void awaitGo() {
    while (!runs(Order.class).list().get(0).at().contains("go")) LockSupport.parkNanos(10_000_000);
  }

  record Webhook(int cents, String version) {}
  record Claim(int cents) {}
  record Renamed(int amount) {}

  static void payAfterGo(int cents) {
    Workflow.receive("go", Boolean.class);
    effect("pay " + cents);
  }

  @Name("order")
  static class Paying extends Workflow {
    public void run() {
      payAfterGo(receive("claim", Claim.class).cents());
    }
  }

  @Name("order")
  static class PayingRenamed extends Workflow {
    public void run() {
      payAfterGo(receive("claim", Renamed.class).amount());
    }
  }

  @Name("order")
  static class Batching extends Workflow {
    public void run() {
      payAfterGo(receiveBatch("claim", Claim.class, new Batch(1, null, null)).get(0).cents());
    }
  }

  @Name("order")
  static class BatchingRenamed extends Workflow {
    public void run() {
      payAfterGo(receiveBatch("claim", Renamed.class, new Batch(1, null, null)).get(0).amount());
    }
  }

  @Name("order")
  static class Billing extends Workflow {
    public void run() {
      effect("bill");
      payAfterGo(1);
    }
  }

  @Name("order")
  static class Invoicing extends Workflow {
    public void run() {
      effect("invoice");
      payAfterGo(1);
    }
  }

  @Test
  void aRenamedStepDiffers() {
    assertEquals("parked [bill]", upgraded(Billing.class, Invoicing.class));
  }

  @Test
  void aMemberThatNoReleaseReadsDoesNotCount() {
    assertEquals("done [pay 5]", upgraded(Paying.class, Paying.class));
  }

  @Test
  void aRenamedFieldOfAnEventDiffers() {
    assertEquals("parked []", upgraded(Paying.class, PayingRenamed.class));
  }

  @Test
  void itDiffersInABatch() {
    assertEquals("parked []", upgraded(Batching.class, BatchingRenamed.class));
  }

  @Name("desk")
  static class Desk extends Actor {
    public Claim claim() {
      return new Claim(5);
    }
  }

  @Name("desk")
  static class RenamedDesk extends Actor {
    public Renamed claim() {
      return new Renamed(5);
    }
  }

  @Name("order")
  static class Calling extends Workflow {
    public void run() {
      payAfterGo(ref(Desk.class, "a").call(Desk::claim).cents());
    }
  }

  @Name("order")
  static class CallingRenamed extends Workflow {
    public void run() {
      payAfterGo(ref(RenamedDesk.class, "a").call(RenamedDesk::claim).amount());
    }
  }

  @Test
  void aRenamedFieldOfTheResultOfACallDiffers() {
    deploy("v1", Calling.class, Desk.class);
    ref(Order.class, "1").target(Order::run).start();
    awaitGo();
    deploy("v2", CallingRenamed.class, RenamedDesk.class);
    ref(Order.class, "1").offer("go", true, "go");
    assertEquals("parked []", settled());
  }

  @Name("refund")
  static class WholeRefund extends UndoFunction<Claim, Void> {
    public void run(Claim input, String key, Void result) {
      EFFECTS.add("refund " + input);
    }
  }

  @Name("refund")
  static class VersionedRefund extends UndoFunction<Webhook, Void> {
    public void run(Webhook input, String key, Void result) {
      EFFECTS.add("refund " + input.version());
    }
  }

  @Name("order")
  static class Charging extends Workflow {
    public void run() {
      actOn("charge", (input, key) -> { EFFECTS.add("charge"); }, new Webhook(5, "v3"), undo(VersionedRefund.class));
      receive("go", Boolean.class);
    }
  }

  @Test
  void anUndoThatWouldLoseAFieldWaitsForAReleaseThatFits() {
    deploy("v2", Charging.class, VersionedRefund.class);
    ref(Order.class, "1").target(Order::run).start();
    awaitGo();
    deploy("v1", Charging.class, WholeRefund.class);
    ref(Order.class, "1").cancel("enough");
    assertTrue(assertThrows(PawlError.class, () -> runs(Order.class).waitUndos("1")).getMessage().contains("lacks input.version"));
    deploy("v3", Charging.class, VersionedRefund.class);
    while (EFFECTS.size() < 2) LockSupport.parkNanos(10_000_000);
    assertEquals(List.of("charge", "refund v3"), EFFECTS);
  }

  @Name("order")
  static class Mistyped extends Workflow {
    public void run() {
      actOn("charge", (input, key) -> { EFFECTS.add("charge"); }, new Webhook(5, "v3"), undo(WholeRefund.class));
    }
  }

  @Test
  void aStepWhoseUndoWouldLoseAFieldIsRefused() {
    assertEquals("parked []", outcome(Mistyped.class));
  }

  @Name("order")
  static class Resuming extends Workflow {
    public void run() {
      act("copy", key -> {
        savedProgress(Renamed.class).ifPresent(saved -> EFFECTS.add("from " + saved.amount()));
        commitProgress(new Claim(5));
        if (EFFECTS.isEmpty()) throw new Retry("busy");
      }, null, QUICK);
    }
  }

  @Test
  void progressThatWouldLoseAFieldParks() {
    assertEquals("parked []", outcome(Resuming.class));
  }
}
