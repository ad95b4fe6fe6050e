package manual;

import static manual.Manual.*;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import pawl.*;

class Repay extends UndoFunction<Integer, String> {
  public void run(Integer cents, String key, String receipt) { Partners.say("refund", cents); }
}

// snippet: checkout
class Checkout extends Workflow {
  public String run(int cents) {
    actOn("charge", String.class, Partners::chargeCard, cents, undo(Repay.class));
    return receive("shipped", String.class); // a cancellation ends this wait
  }
}

// snippet: limit
class Bill extends Workflow {
  static final Limit BANK = Limit.named("bank").atOnce(10);

  public String run(int cents) {
    return actOn("charge", String.class, Partners::chargeCard, cents, null, BANK); // null: no undo
  }
}

// snippet: costs
class Summarize extends Workflow {
  static final Limit MODEL = Limit.named("model").atOnce(50).rate(500, Duration.ofMinutes(1));
  static final Limit TOKENS = Limit.named("tokens").share("tenant").rateEach(90_000, Duration.ofMinutes(1));

  public String run(String text) {
    var slow = new Backoff().timeout(Duration.ofMinutes(2));
    return actOn("reply", String.class, Partners::complete, text, null, MODEL, TOKENS.cost(text.length() / 4), slow);
  }
}

// snippet: limited
class Render extends Workflow {
  static final Limit FOUR = Limit.named("render").atOnce(4);

  @Limited("FOUR")
  public String run(String film) {
    var slow = new Backoff().timeout(Duration.ofHours(1));
    return actOn("encode", String.class, Partners::complete, film, null, slow);
  }
}

// snippet: places
@LimitRuns("CLAIMS")
class Claim extends Workflow {
  static final Limit CLAIMS = Limit.named("claims").share("tenant").each(3);

  public String run(int cents) {
    return receive("verdict", String.class); // the run keeps its slot while it waits
  }
}

// snippet: report
class Report extends Workflow {
  public void run(String currency) {
    actOn("send", Partners::sendReport, currency);
  }
}

// snippet: explore
class Subscribe extends Workflow {
  static final Map<String, Integer> CHARGES = new ConcurrentHashMap<>(); // a fake bank: cents by idempotency key

  static void charge(int cents, String key) { CHARGES.put(key, cents); }

  public void run(int cents) {
    sleep("trial", Duration.ofDays(3));
    actOn("charge", Subscribe::charge, cents);
  }
}

class SubscribeTest {
  void chargedOnce() { // in JUnit, with @Test
    Exploration.of(Subscribe.class).explore(() -> {
      Subscribe.CHARGES.clear();
      ref(Subscribe.class, "ann").start(Subscribe::run, 900);
      Exploration.advance(Duration.ofDays(4));
      if (Subscribe.CHARGES.size() != 1) throw new AssertionError(Subscribe.CHARGES);
    });
  }
}
// end of snippet

/** Runs the snippets of the guides to cancellation, limits, schedules and testing. */
class Controls {
  static void main() {
    play("cancel", () -> {
      var run = ref(Checkout.class, "17").start(Checkout::run, 2500);
      advance(Duration.ZERO);
      // snippet: cancel
      boolean found = ref(Checkout.class, "17").cancelRun("the customer has withdrawn the order");
      // end of snippet
      advance(Duration.ZERO);
      if (found) sayIfCanceled(run);
    }, Checkout.class, Repay.class);
    play("deadline", () -> {
      // snippet: deadline
      var run = ref(Checkout.class, "17").target(Checkout::run, 2500).within(Duration.ofMinutes(5)).start();
      // end of snippet
      advance(Duration.ofHours(1));
      sayIfCanceled(run);
    }, Checkout.class, Repay.class);
    play("limit", () -> ref(Bill.class, "1").start(Bill::run, 2500), Bill.class);
    play("tenants", () -> {
      String text = "a long text";
      // snippet: tenant
      var run = withLabel("tenant", "acme", () -> ref(Summarize.class, "doc-7").start(Summarize::run, text));
      // end of snippet
      System.out.println(run.result());
    }, Summarize.class);
    play("limited", () -> System.out.println(ref(Render.class, "1").start(Render::run, "film").result()), Render.class);
    play("places", () -> {
      for (String id : List.of("1", "2", "3", "4")) {
        withLabel("tenant", "acme", () -> ref(Claim.class, id).start(Claim::run, 2500));
        advance(Duration.ZERO);
      }
      runs(Claim.class).status("queued").list().forEach(run -> System.out.println(run.id()));
    }, Claim.class);
    play("schedule", () -> {
      // snippet: report
      // At each start of the program:
      ref(Report.class, "sales").target(Report::run, "EUR")
          .schedule("nightly", When.cron("0 2 * * *", "Europe/Vienna"));
      // end of snippet
      advance(Duration.ofDays(1));
      ref(Report.class, "sales").unschedule("nightly");
    }, Report.class);
    play("schedules of tenants", Controls::tendSchedules, Report.class);
    new SubscribeTest().chargedOnce();
  }

  static void tendSchedules() {
    // snippet: tenant-schedules
    var acme = ref(Report.class, "acme");
    acme.target(Report::run, "USD").schedule("nightly", When.cron("0 2 * * *").within(Duration.ofHours(1)));

    acme.pauseSchedule("nightly");
    for (var s : acme.schedules()) { // for all tenants, use schedules(Report.class)
      if (s.paused()) System.out.println(s.name() + " is paused");
    }
    acme.unpauseSchedule("nightly");
    String run = acme.triggerSchedule("nightly", "click-17");
    // end of snippet
    runs(Report.class).steps(run);
    Instant friday = Instant.parse("1999-04-30T00:00:00Z"), monday = Instant.parse("1999-05-03T00:00:00Z");
    // snippet: backfill
    Backfilled done = acme.backfillSchedule("nightly", friday, monday); // the result has started() and found()
    // end of snippet
    advance(Duration.ZERO);
    System.out.println(done.started().size() + " started, " + done.found().size() + " found");
    acme.unschedule("nightly");
  }
}
