package manual;

import static manual.Manual.play;
import static pawl.Exploration.advance;
import static pawl.Pawl.*;

import java.time.Duration;
import java.util.*;
import pawl.*;

// snippet: saga
class Unbook extends UndoFunction<String, String> {
  public void run(String item, String key, String ticket) {
    Agency.cancel(key);
  }
}

class Trip extends Workflow { // host both: serve(Trip.class, Unbook.class)
  public String run(List<String> items) {
    for (String item : items) {
      // If this throws a Failure, the run fails and Pawl undoes the earlier bookings.
      actOn("book", String.class, Agency::book, item, undo(Unbook.class));
    }
    return "booked";
  }
}

// snippet: declared-error
@HoldsForKey // the bank gives the same answer for the same key
class Declined extends Failure {
  Declined() { super("the card is declined"); }
}

class Cards {
  static String charge(String card, String key) {
    int status = Bank.post(card, key); // Pawl retries after a network error
    if (status == 402) throw new Declined(); // a declared error: no charge, and no retry
    if (status != 200) throw new IllegalStateException("the bank answers " + status); // Pawl retries
    return "paid by " + card;
  }
}
// end of snippet

class Refund extends UndoFunction<String, String> {
  public void run(String card, String key, String receipt) { Partners.say("refund", card); }
}

class Pay extends Workflow {
  public String run() {
    // snippet: second-card
    try {
      return actOn("charge", String.class, Cards::charge, "visa", undo(Refund.class));
    } catch (Declined e) {
      return actOn("charge", String.class, Cards::charge, "amex", undo(Refund.class));
    }
    // end of snippet
  }
}

// snippet: policy
class Collect extends Workflow {
  static final Backoff BOUNDED = new Backoff().attempts(8).first(Duration.ofSeconds(1)).on(Busy.class);

  public String run(int cents) {
    return actOn("charge", String.class, Partners::chargeCard, cents, null, BOUNDED); // null: no undo
  }
}

// snippet: try-token
class Reprice extends Workflow {
  static boolean setPrice(int cents, String key) {
    return Partners.savePrice(cents, tryToken());
  }

  public void run(int cents) {
    var policy = new Backoff().timeout(Duration.ofSeconds(5));
    actOn("set", Boolean.class, Reprice::setPrice, cents, null, policy);
  }
}

// snippet: progress
class Load extends Workflow {
  static int copyRows(String file, String key) {
    int row = savedProgress(Integer.class).orElse(0);
    while (true) {
      var copied = Partners.copyBatch(file, row);
      row = copied.row();
      saveProgress(row);
      if (!copied.more()) return row;
    }
  }

  public int run(String file) {
    var policy = new Backoff().progressTimeout(Duration.ofMinutes(1));
    return actOn("copy", Integer.class, Load::copyRows, file, null, policy);
  }
}

// snippet: stop-job
class StopJob extends UndoFunction<Void, Void> {
  public void run(Void input, String key, Void result) {
    undoneProgress(String.class).ifPresent(Partners::stopRendering);
  }
}

class Video extends Workflow {
  public String run(String video) {
    return actOn("render", String.class, Partners::submitAndPoll, video, undo(StopJob.class));
  }
}

// snippet: retried
class Insist extends Workflow {
  static final Backoff HOURLY = new Backoff().attempts(3).first(Duration.ofHours(1)).max(Duration.ofDays(1));

  @Retried("HOURLY")
  public String run(String card) {
    try {
      return actOn("charge", String.class, Cards::charge, card);
    } catch (Declined e) {
      throw new Retry(e);
    }
  }
}

// snippet: agent
class Agent extends Workflow {
  public String run(String task) {
    var messages = new ArrayList<>(List.of(task));
    for (int round = 0; round < 20; round++) {
      var slow = new Backoff().timeout(Duration.ofMinutes(2));
      Reply reply = actOn("model", Reply.class, Partners::askModel, messages, null, Declaration.READ_STEP, slow);
      if (reply.tool() == null) return reply.text();
      String result = actOn("tool", String.class, Partners::runTool, reply.tool());
      messages.addAll(List.of(reply.tool(), result));
    }
    return "too many rounds";
  }
}
// end of snippet

/** Runs the snippets of the guides to actions, retries and agents. */
class Actions {
  static void main() {
    play("saga", () -> ref(Trip.class, "1").start(Trip::run, List.of("flight", "hotel", "car")), Trip.class, Unbook.class);
    play("second card", () -> System.out.println(ref(Pay.class, "1").start(Pay::run).result()), Pay.class, Refund.class);
    play("policy", () -> ref(Collect.class, "1").start(Collect::run, 2500), Collect.class);
    play("token", () -> ref(Reprice.class, "1").start(Reprice::run, 900).result(), Reprice.class);
    play("progress", () -> System.out.println(ref(Load.class, "1").start(Load::run, "rows.csv").result()), Load.class);
    play("stop job", () -> {
      var run = ref(Video.class, "1").start(Video::run, "intro");
      advance(Duration.ofSeconds(90));
      run.cancel("enough");
    }, Video.class, StopJob.class);
    play("retried", () -> {
      var run = ref(Insist.class, "1").start(Insist::run, "visa");
      advance(Duration.ofMinutes(90));
      run.cancel("enough");
    }, Insist.class);
    play("agent", () -> System.out.println(ref(Agent.class, "1").start(Agent::run, "do I need a coat?").result()), Agent.class);
  }
}
