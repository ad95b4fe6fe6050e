import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static org.junit.jupiter.api.Assertions.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;
import static pawl.Workflow.*;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import pawl.*;

class WorkflowTest {
  static final Ref<Flow> FLOW = ref(Flow.class, "a");
  static final Ref<Tally> TALLY = ref(Tally.class, "t");
  static final Map<String, String> OUTSIDE = Collections.synchronizedMap(new LinkedHashMap<>()); // honours idempotency keys
  static volatile Code<Object, ?> code;

  @HoldsForKey
  static class Declined extends Failure {
    Declined() { super("declined"); }
  }

  static class Tally extends Actor {
    int sum;

    public int add(int n) {
      if (n == 13) throw new Declined();
      return sum += n;
    }

    @ReadOnly public int sum() { return sum; }
    public String launch(int days) { return ref(Child.class, "c").start(Child::run, days).id(); }
    public void nap() { sleep("nap", ofDays(1)); }
  }

  static class Flow extends Workflow {
    public String run() throws Exception { return String.valueOf(code.run()); }
  }

  @Keep(days = 30)
  static class Child extends Workflow {
    public String run(int days) {
      sleep("nap", ofDays(days));
      return "slept " + days;
    }
  }

  /** Child, as a process without its code knows it. */
  @Name("Child")
  abstract static class Remote extends Workflow {
    public abstract String nap(int days);
  }

  static class Billing extends Workflow {
    static final Backoff TWICE = new Backoff().attempts(2);
    static final Limit ONE = Limit.named("billing").atOnce(1);

    @Retried("TWICE") @Limited("ONE")
    public void run(int month) {
      outside("bill");
      sleep("month", ofDays(30));
      if (month < 2) ref(this).tail(Billing::run, month + 1);
    }
  }

  static void outside(String name) {
    act(name, key -> OUTSIDE.put(key, name));
  }

  static Exploration world(int deaths) {
    return Exploration.of(Flow.class, Child.class, Billing.class, Tally.class).failures(deaths);
  }

  static void play(int deaths, Code<Object, ?> function, Consumer<Invocation<String, Exception>> scenario) {
    code = function;
    world(deaths).explore(() -> {
      OUTSIDE.clear();
      scenario.accept(FLOW.start(Flow::run));
    });
  }

  static String result(Invocation<String, Exception> run) {
    return assertDoesNotThrow(run::result);
  }

  @Test
  void aRunSurvivesEveryDeath() {
    play(1, () -> {
      int before = TALLY.call(Tally::sum);
      sleep("trial", ofDays(3));
      for (int round = 0; round < 3; round++) {
        outside("remind");
        TALLY.tell(Tally::add, 1);
        try {
          return List.of(before, round, TALLY.call(Tally::add, receive("paid", Integer.class, ofDays(7))));
        } catch (Expired e) {
          continue;
        }
      }
      return "lapsed";
    }, run -> {
      advance(ofDays(12));
      FLOW.offer("paid", 100, "event");
      assertEquals("[0, 1, 102]", result(run));
      assertEquals(List.of("remind", "remind"), List.copyOf(OUTSIDE.values()));
    });
  }

  @Test
  void goingToDiskIsNoFailure() {
    var seen = new CopyOnWriteArrayList<Object>();
    Hook errors = (operation, proceed) -> {
      try {
        return proceed.call();
      } catch (Throwable e) {
        seen.add(e);
        throw e;
      }
    };
    try (var hook = around(errors)) {
      play(0, () -> {
        seen.add("top");
        try {
          sleep("trial", ofDays(3));
        } catch (Exception e) {
          seen.add(e);
        } finally {
          TALLY.tell(Tally::add, 1);
        }
        return current().orElseThrow().attempt();
      }, run -> {
        advance(ofDays(1));
        assertTrue(run.status().why().matches(".*sleeps until .* \\(trial\\).*"), run.status()::why);
        assertEquals(0, TALLY.call(Tally::add, 0));
        assertEquals(List.of("1", 1), List.of(result(run), TALLY.call(Tally::add, 0)));
      });
    }
    assertEquals(List.of("top", "top", "top"), seen); // the exploration adds a replay
  }

  @Test
  void theIdOfARunIsItsKey() {
    world(0).explore(() -> {
      assertEquals("not_found", assertThrows(PawlError.class, ref(Child.class, "c").attach(Child::run)::result).code());
      String id = TALLY.call(Tally::launch, 1);
      assertEquals(id, TALLY.call(Tally::launch, 1));
      advance(ofDays(29));
      assertEquals("slept 1", ref(Remote.class, "c").call(Remote::nap, 1));
      ref(Child.class, "c").target(Child::run, 4).schedule("again", When.at(now().plus(ofDays(5))));
      advance(ofDays(6));
      assertEquals("slept 4", ref(Child.class, "c").attach(Child::run).result());
    });
  }

  @Test
  void aLoopOverAnyLosesNoOffer() {
    play(0, () -> {
      sleep("open", ofDays(1));
      for (String cart = ""; ; ) {
        var add = ask("add", String.class, null, null);
        var pay = ask("pay", Integer.class, null, null);
        var first = any(pay, timer("idle", ofDays(2)), add);
        if (first == pay) return cart + pay.await();
        cart += first == add ? add.await() : "-";
      }
    }, run -> {
      List.of("a", "b").forEach(item -> FLOW.offer("add", item, item));
      advance(ofDays(4));
      FLOW.offer("add", "c", "c");
      FLOW.offer("pay", 1, "pay");
      assertEquals("ab-c1", result(run));
    });
  }

  @Test
  void delegatesHaveTypedResultsAndErrors() {
    play(0, () -> {
      List<Result<Integer>> sums = all(TALLY.delegate("add", Tally::add, 5), TALLY.delegate("bad", Tally::add, 13));
      var limit = timer("limit", ofDays(2));
      Question<String> first = any(ref(Child.class, "slow").delegate("slow", Child::run, 9), ref(Child.class, "quick").delegate("quick", Child::run, 1));
      any(limit, timer("soon", Duration.ZERO));
      limit.await();
      sleepUntil("past", Instant.EPOCH);
      return List.of(sums.get(0).value(), sums.get(1).error() instanceof Declined, first.name(), first.await(), all(List.of()));
    }, run -> {
      assertEquals("[5, true, quick, slept 1, []]", result(run));
      assertEquals("canceled", assertThrows(PawlError.class, () -> ref(Child.class, "slow").attach(Child::run).result()).code());
    });
  }

  @Test
  void aCancelPassesTheHandlerOfATimeOutAndSendsTheUndos() {
    play(0, () -> {
      act("book", key -> {}, TALLY.target(Tally::add, 10));
      TALLY.target(Tally::add, 1).callWithUndo(TALLY.target(Tally::add, 100));
      try {
        return parallelMap(List.of("a", "b"), name -> receive(name, Integer.class, ofDays(30)));
      } catch (Expired e) {
        return "late";
      }
    }, run -> {
      advance(ofDays(1));
      FLOW.cancel("enough");
      assertEquals("canceled", assertThrows(PawlError.class, run::result).code());
      advance(Duration.ZERO);
      assertEquals(111, TALLY.call(Tally::sum));
    });
  }

  @Test
  void branchesSleepForDifferentTimes() {
    play(1, () -> parallelMap(List.of(3, 1, 2), days -> {
      sleep("nap/" + days, ofDays(days));
      outside("wake/" + days);
      return days * 10;
    }), run -> {
      advance(ofDays(2).plus(ofHours(1)));
      assertEquals(List.of("wake/1", "wake/2"), List.copyOf(OUTSIDE.values()));
      assertEquals("[30, 10, 20]", result(run));
    });
  }

  @Test
  void theActionsOfBranchesOverlapAndAnErrorWaitsForTheOthers() {
    var both = new CyclicBarrier(2);
    play(0, () -> assertThrows(Declined.class, () -> parallel(() -> {
      act("a", key -> both.await(1, TimeUnit.MINUTES));
      throw new Declined();
    }, () -> {
      act("b", key -> both.await(1, TimeUnit.MINUTES));
      outside("after");
    })).code(), run -> assertEquals(List.of("Declined", "after"), List.of(result(run), String.join("", OUTSIDE.values()))));
  }

  @Test
  void eachAttemptGetsTheSameErrorOfAnAction() {
    var seen = new CopyOnWriteArrayList<String>();
    play(0, () -> {
      for (var error : List.of(new Declined(), new Retry("busy"))) {
        var e = assertThrows(RuntimeException.class, () -> act("charge", key -> { throw error; }, TALLY.target(Tally::add, 0), new Backoff().attempts(1)));
        seen.add(e.getClass().getSimpleName() + " " + outcomeUnknown(e));
      }
      sleep("nap", ofDays(1));
      throw new Declined(); // so the action in doubt is undone, and leaves no report
    }, run -> assertThrows(Declined.class, run::result));
    assertEquals(List.of("Declined false", "InDoubt true"), seen.stream().distinct().toList());
    assertTrue(Collections.frequency(seen, "InDoubt true") > 1, seen::toString);
  }

  @Test
  void aRunContinuesWithATailCall() {
    world(0).explore(() -> {
      OUTSIDE.clear();
      ref(Billing.class, "b").call(Billing::run, 0);
      assertEquals(3, OUTSIDE.size());
    });
  }

  @Test
  void mistakesInTheFunctionSayWhatToWrite() {
    Map<String, Block<?>> mistakes = Map.of(
        "delegate to it", () -> ref(Child.class, "c").call(Child::run, 1),
        "first of an empty list", () -> any(List.<Question<?>>of()),
        "write a class that extends Workflow", () -> TALLY.call(Tally::nap));
    play(0, () -> {
      mistakes.forEach((advice, mistake) -> {
        String message = assertThrows(PawlError.class, mistake::run).getMessage();
        assertTrue(message.contains(advice), message);
      });
      return "all";
    }, run -> assertEquals("all", result(run)));
    var nested = assertThrows(AssertionError.class, () -> play(0, () -> act("slow", Integer.class, key -> receive("go", Integer.class)), WorkflowTest::result));
    assertTrue(nested.getMessage().contains("move the call out, after the action returns"), nested::getMessage);
    var stray = assertThrows(AssertionError.class, () -> play(0, () -> CompletableFuture.runAsync(() -> sleep("nap", ofDays(1))).exceptionally(e -> null).join(), WorkflowTest::result));
    assertTrue(stray.getMessage().contains("use parallel"), stray::getMessage);
  }

  @Test
  void eventsStartARunOutlastACloseAndComeTooLate() {
    code = () -> {
      int paid = receive("paid", Integer.class);
      var veto = ask("veto", Integer.class, null, null);
      any(veto, timer("short", ofHours(1)));
      sleep("work", ofDays(1));
      veto.close();
      assertThrows(Expired.class, veto::await);
      return paid + " " + receive("veto", Integer.class);
    };
    world(0).explore(() -> {
      FLOW.target(Flow::run).startAndOffer("paid", 1, "first");
      advance(ofHours(2));
      FLOW.answer("veto", 2);
      assertEquals("1 2", result(FLOW.start(Flow::run)));
      FLOW.offerUnlessEnded("paid", 1, "first");
      assertEquals("not_found", assertThrows(PawlError.class, () -> FLOW.offerUnlessEnded("paid", 3, null)).code());
    });
  }

  static class WithState extends Workflow {
    final List<String> sent = new ArrayList<>();

    public void run() {}
  }

  static class WithTwoMethods extends Workflow {
    public void run() {}
    public void show() {}
  }

  @Keep(days = 1)
  static class KeptActor extends Tally {}

  @Test
  void mistakesInTheClassSayWhatToWrite() {
    Map.of(WithState.class, "use a local variable", WithTwoMethods.class, "one public method", KeptActor.class, "is for a workflow").forEach((type, advice) -> {
      String message = assertThrows(PawlError.class, () -> Exploration.of(type).explore(() -> {})).getMessage();
      assertTrue(message.contains(advice), message);
    });
  }
}
