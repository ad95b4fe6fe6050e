import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;
import static pawl.Workflow.*;

import com.stripe.exception.ApiConnectionException;
import com.stripe.exception.CardException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import pawl.*;

/** The code of these runs stays the same. They go to disk at each wait, and the process dies at each point. */
class ReplayTest {
  static final Ref<Flow> FLOW = ref(Flow.class, "a");
  static final Map<String, String> PAID = Collections.synchronizedMap(new LinkedHashMap<>()); // by idempotency key
  static volatile Code<Object, ?> code;

  static class Flow extends Workflow {
    public String run() throws Exception { return String.valueOf(code.run()); }

    static Object bookOn(ExecutorService pool) {
      return CompletableFuture.supplyAsync(() -> ref(Desk.class, "d").call(Desk::book, "stock"), pool).join();
    }
  }

  static class Desk extends Actor {
    public String book(String debt) { return charge(debt); }

    public void refuse() {
      throw assertThrows(WorkflowTest.Declined.class, () -> act("card", key -> { throw new WorkflowTest.Declined(); }));
    }

    public String hang() { return ask("never", String.class, null, null).await(); }
  }

  static String pay(Object debt, String key) {
    PAID.putIfAbsent(key, debt.toString());
    return PAID.get(key);
  }

  /** Pays in a lambda, whose input Pawl cannot see. */
  static String charge(Object debt) {
    return act("charge", String.class, key -> pay(debt, key));
  }

  static int nap(int days) {
    sleep("nap", ofDays(days));
    return days;
  }

  static void play(int deaths, Code<Object, ?> function, Block<?> meanwhile, String want) {
    code = function;
    Exploration.of(Flow.class, Desk.class).failures(deaths).explore(() -> {
      PAID.clear();
      var run = FLOW.start(Flow::run);
      meanwhile.run();
      advance(ofDays(30));
      assertEquals(want, run.result() + " paid " + PAID.values().stream().sorted().toList());
    });
  }

  static void gives(String want, Code<Object, ?> function) {
    play(1, function, () -> {}, want);
  }

  static void isReported(String advice, String want, Code<Object, ?> function) {
    String report = assertThrows(AssertionError.class, () -> play(0, function, () -> {}, want)).getMessage();
    assertTrue(report.lines().findFirst().orElseThrow().contains(advice), report);
  }

  @Test
  void branchesTellOneActor() {
    gives("[8, 2] paid [2, 8]", () -> parallelMap(List.of(8, 2), days -> {
      ref(Desk.class, "d").tell(Desk::book, "" + nap(days));
      return days;
    }));
  }

  @Test
  void branchesFillAListThatALoopCharges() {
    gives("[11, 31, 41, 71] paid [1, 3, 4, 7]", () -> {
      var items = new ArrayList<Integer>();
      parallelAsCompleted(List.of(7, 3, 1, 4), 3, ReplayTest::nap, (days, item) -> items.add(item));
      return items.stream().map(item -> charge(item) + nap(1)).toList();
    });
  }

  @Test
  void aBranchThatAnotherHasStoppedStaysStopped() {
    gives("3 paid []", () -> {
      var declined = new AtomicBoolean();
      parallel(() -> {
        nap(2);
        if (!declined.get()) charge("ship");
      }, () -> declined.set(nap(1) > 0));
      return nap(3);
    });
  }

  @Test
  void aCaughtTimeOutOfACallStaysOne() {
    gives("1 paid [refund]", () -> {
      try {
        charge(ref(Desk.class, "d").target(Desk::hang).within(ofHours(1)).call());
      } catch (PawlError e) {
        charge("refund");
      }
      return nap(1);
    });
  }

  @Test
  void allBidsBeforeATimerCountThoughTheRunLooksLater() {
    play(1, () -> {
      var end = timer("end", ofDays(2));
      nap(4);
      for (String bids = ""; ; ) {
        var bid = ask("bid", String.class, null, null);
        if (any(end, bid) == end) return bids;
        bids += bid.await();
      }
    }, () -> {
      advance(ofDays(1));
      List.of("1", "2", "3").forEach(bid -> FLOW.offer("bid", bid, bid));
      advance(ofDays(2));
      FLOW.offer("bid", "late", "late");
    }, "123 paid []");
  }

  @Test
  void nestedBranchesCallFourActors() {
    gives("[[4, 3], [2, 1]] paid [1, 2, 3, 4]", () -> parallelMap(List.of(2, 0),
        i -> parallelMap(List.of(2, 1), j -> ref(Desk.class, i + "-" + j).call(Desk::book, "" + nap(i + j)))));
  }

  @Test
  void theOrderOfASetIsNoPartOfAnInput() {
    var colliding = new ArrayList<>(List.of("Aa", "BB")); // their hashes are equal, so the order of insertion counts
    gives("1 paid [2]", () -> {
      Collections.reverse(colliding);
      actOn("pay", (set, key) -> pay(set.size(), key), new HashSet<>(colliding));
      return nap(1);
    });
  }

  static class Overdrawn extends RuntimeException {
    final BigDecimal by;

    Overdrawn(BigDecimal by) {
      super("overdrawn", new SQLException("check", "23514"));
      this.by = by;
    }
  }

  @Test
  void theCauseOfAFailureKeepsItsClassFieldsAndCause() {
    var thrown = new CardException("declined", "req_1", "card_declined", null, "stolen_card", null, 402, new Overdrawn(new BigDecimal("1.50")));
    gives("1 paid []", () -> {
      var declined = assertThrows(WorkflowTest.Declined.class, () -> act("charge", key -> { throw (Failure) new WorkflowTest.Declined().initCause(thrown); }));
      var e = assertInstanceOf(CardException.class, declined.getCause());
      assertEquals(List.of(thrown.getMessage(), "stolen_card", 402, new BigDecimal("1.50"), "23514"),
          List.of(e.getMessage(), e.getDeclineCode(), e.getStatusCode(), ((Overdrawn) e.getCause()).by, ((SQLException) e.getCause().getCause()).getSQLState()));
      return nap(1);
    });
  }

  @Test
  void aFailureThatNoActorDeclaresKeepsItsClass() {
    gives("1 paid []", () -> {
      assertThrows(WorkflowTest.Declined.class, () -> act("card", key -> { throw new WorkflowTest.Declined(); }));
      assertThrows(WorkflowTest.Declined.class, () -> ref(Desk.class, "d").call(Desk::refuse));
      return nap(1);
    });
  }

  @Test
  void aBranchTriesAgainAfterStripesConnectionError() {
    gives("[order] paid [order]", () -> parallelMap(List.of("order"), order -> actOn("charge", String.class, (debt, key) -> {
      if (PAID.putIfAbsent(key, debt) == null) throw new ApiConnectionException("the answer is lost");
      return debt;
    }, order)));
  }

  @Test
  void aDeadlineOfTheRecordedClockComes() {
    gives("3 paid [1, 2, 3]", () -> {
      var ids = new TreeSet<UUID>();
      for (Instant deadline = now().plus(ofHours(60)); now().isBefore(deadline); nap(1)) {
        ids.add(uuid("order"));
        actOn("poll", (stamp, key) -> pay(ids.size(), key), ids + " " + random() + " " + now());
      }
      return ids.size();
    });
  }

  @Test
  void theSystemsUuidInAnInputIsReported() {
    isReported("\"pay\"", "1 paid []", () -> {
      actOn("pay", (id, key) -> {}, UUID.randomUUID());
      return nap(1);
    });
  }

  @Test
  void aCallOnTheThreadOfAPoolIsReported() {
    var shared = Executors.newSingleThreadExecutor();
    CompletableFuture.runAsync(() -> {}, shared).join(); // its thread is older than the run
    for (var pool : List.of(shared, Executors.newSingleThreadExecutor(), new ForkJoinPool(2))) {
      isReported("each replay repeats it", "stock paid [stock]", () -> Flow.bookOn(pool));
      pool.shutdown();
    }
  }

  @Test
  void aLoopThatCatchesThrowableIsReported() {
    var testEnded = new AtomicBoolean();
    isReported("catch Exception, not Throwable", "1 paid []", () -> {
      while (true) {
        try {
          return nap(1);
        } catch (Throwable e) {
          if (testEnded.get()) throw e;
        }
      }
    });
    testEnded.set(true);
  }

  @Test
  void hooksAndLogsSeeEachStepOnce() {
    var seen = new CopyOnWriteArrayList<String>();
    try (var hook = around((operation, proceed) -> {
      if (operation.kind() != Hook.Kind.METHOD) seen.add(operation.name());
      return proceed.call();
    })) {
      play(0, () -> {
        ref(Desk.class, "d").call(Desk::book, "a");
        for (String line : List.of("first", "second")) {
          if (new SilentInReplay().isLoggable(new LogRecord(Level.INFO, line))) seen.add(line);
          nap(1);
        }
        return seen;
      }, () -> {}, "[book, charge, first, second] paid [a]");
    }
  }
}
