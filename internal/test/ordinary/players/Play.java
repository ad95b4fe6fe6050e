import static pawl.Pawl.ref;
import static pawl.Workflow.parallel;
import static pawl.Workflow.parallelMap;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import pawl.*;

/** One attempt of a run. ../program.go describes the verbs. */
class Play {
  record Step(String verb, String name, String debt, long millis, boolean undo, List<Step> items, List<List<Step>> branches) {
    Player.Bill bill() { return new Player.Bill(debt, millis, undo); }
    Duration duration() { return Duration.ofMillis(millis); }
    Step decided(Object decision) { return new Step(verb, name, debt + "=" + decision, 0, undo, items, branches); }
    Step withoutUndo() { return new Step(verb, name, debt, millis, false, items, branches); }
    Target<String, RuntimeException> booking() { return ref(Player.Desk.class, name).target(Player.Desk::book, bill()); }
  }

  interface Payer {
    String act(String name, Player.Bank bank, Player.Bill bill, ActOption... options);
  }

  private final Map<String, String> books = new HashMap<>();
  private final Payer payer;

  Play(Payer payer) {
    this.payer = payer;
  }

  Map<String, String> run(String name) {
    Player.note("attempt", name, "-");
    Player.programs.get(name).forEach(this::step);
    return books;
  }

  private void step(Step step) {
    switch (step.verb) {
      case "charge" -> charge(step, Player::pay);
      case "retry" -> charge(step, Player::loseFirstAnswer);
      case "fallback" -> fallback(step);
      case "timeout" -> decide(step, timeout(step));
      case "tell" -> tell(step);
      case "call" -> call(step);
      case "impatient" -> impatient(step);
      case "sleep" -> sleep(step);
      case "receive" -> decide(step, receive(step));
      case "ask" -> decide(step, ask(step));
      case "poll" -> {
        ref(Player.Poll.class, step.debt).target(Player.Poll::run, step.bill()).startAndOffer("letter", "a", null);
        books.put(step.debt + "=axyb", step.debt + "=axyb");
      }
      case "bids" -> decide(step, bids(step));
      case "delegate" -> delegate(step);
      case "first" -> decide(step, first(step));
      case "stamp" -> decide(step, Pawl.now() + "," + Pawl.random() + "," + Pawl.uuid(step.name));
      case "patched" -> {
        if (Pawl.patched(step.debt)) charge(step, Player::pay);
      }
      case "renew" -> books.put(step.debt, ref(Children.Foreman.class, step.debt).target(Children.Foreman::run, step.bill()).delegate(step.name).await());
      case "arrivals" -> arrivals(step);
      case "final" -> {
        Pawl.dropUndos();
        Pawl.cleanUp(() -> charge(step, Player::pay));
      }
      case "rent" -> rent(step);
      case "fail" -> throw new Player.Declined();
      case "all" -> each(step, n -> {});
      case "pool" -> pool(step);
      case "collect" -> collect(step);
      case "race" -> each(step, decideOnce(step));
      case "decline" -> decline(step);
      default -> throw new IllegalArgumentException(step.verb);
    }
  }

  private void charge(Step step, Player.Bank bank, ActOption... options) {
    books.put(step.debt, "");
    books.put(step.debt, payer.act(step.name, bank, step.bill(), options));
  }

  private void decide(Step step, Object decision) {
    charge(step.decided(decision), Player::pay);
  }

  /** Returns the finish of a race: only its first call decides. */
  private IntConsumer decideOnce(Step step) {
    var arrivals = new ArrayList<Integer>();
    return n -> {
      arrivals.add(n);
      if (arrivals.size() == 1) decide(step, n);
    };
  }

  private void fallback(Step step) {
    try {
      charge(step.decided("first").withoutUndo(), Player::refuseOnce);
    } catch (RuntimeException e) {
      if (!Player.isDeclined(e)) throw e;
      decide(step, "second");
    }
  }

  private String timeout(Step step) {
    try {
      charge(step.items.get(0), Player::pay, new Backoff().attempts(1).timeout(step.duration()));
      return "prompt";
    } catch (RuntimeException e) {
      if (!Pawl.outcomeUnknown(e)) throw e;
      return "late";
    }
  }

  private void tell(Step step) {
    step.booking().tell();
    books.put(step.debt, step.debt);
  }

  private void call(Step step) {
    books.put(step.debt, "");
    books.put(step.debt, step.undo ? step.booking().callWithUndo(step.bill().refund()) : step.booking().call());
  }

  private void impatient(Step step) {
    IntConsumer finish = decideOnce(step);
    parallel(() -> {
      call(step.items.get(0));
      finish.accept(0);
    }, () -> {
      sleep(step);
      finish.accept(1);
    });
  }

  private static void sleep(Step step) {
    Workflow.sleep(step.name, step.duration());
  }

  private static String receive(Step step) {
    try {
      return Workflow.receive(step.name, String.class, step.millis > 0 ? step.duration() : null);
    } catch (Expired e) {
      return "late";
    }
  }

  private static String ask(Step step) {
    var question = Pawl.ask(step.name, String.class, null, null);
    Pawl.act("mail " + step.name, key -> Player.note("question", step.debt, question.id()));
    return question.await();
  }

  private static String bids(Step step) {
    var end = Workflow.timer("end " + step.name, step.duration());
    String bids = "";
    while (bids.length() < 3) {
      var bid = Pawl.ask(step.name, String.class, null, null);
      if (Workflow.any(bid, end) == end) break;
      bids += bid.await();
    }
    int inTime = bids.length();
    while (bids.length() < 3) bids += Workflow.receive(step.name, String.class);
    return inTime + bids;
  }

  private List<Question<String>> delegates(Step step) {
    var questions = new ArrayList<Question<String>>();
    for (Step item : step.items) {
      books.put(item.debt, "");
      Target<String, RuntimeException> target =
          item.verb.equals("call") ? item.booking() : ref(Player.Errand.class, item.debt).target(Player.Errand::run, item.bill());
      questions.add(target.delegate(step.name + "/" + questions.size(), null, item.bill().refund()));
    }
    return questions;
  }

  private void delegate(Step step) {
    var questions = delegates(step);
    Workflow.all(questions);
    for (int n = 0; n < questions.size(); n++) books.put(step.items.get(n).debt, questions.get(n).await());
  }

  private int first(Step step) {
    var questions = delegates(step);
    int winner = questions.indexOf(Workflow.any(questions));
    books.put(step.items.get(winner).debt, questions.get(winner).await());
    books.remove(step.items.get(1 - winner).debt);
    return winner;
  }

  private void arrivals(Step step) {
    var children = delegates(step);
    IntConsumer finish = decideOnce(step);
    Workflow.parallelAsCompleted(IntStream.rangeClosed(0, children.size()).boxed().toList(), children.size() + 1, n -> {
      if (n == children.size()) sleep(step);
      else books.put(step.items.get(n).debt, children.get(n).await());
      return n;
    }, (n, result) -> finish.accept(n));
  }

  private void rent(Step step) {
    try {
      step.branches.get(0).forEach(this::step);
    } finally {
      Pawl.cleanUp(() -> step.branches.get(1).forEach(this::step));
    }
  }

  /** Runs the branches of a step side by side, each of which ends with a call of then. */
  private void each(Step step, IntConsumer then) {
    parallelMap(IntStream.range(0, step.branches.size()).boxed().toList(), n -> {
      step.branches.get(n).forEach(this::step);
      then.accept(n);
      return n;
    });
  }

  private void pool(Step step) {
    parallelMap(step.branches, 2, branch -> {
      branch.forEach(this::step);
      return null;
    });
  }

  private void collect(Step step) {
    var arrivals = new ArrayList<Integer>();
    each(step, arrivals::add);
    for (int rank = 0; rank < arrivals.size(); rank++) {
      decide(step.items.get(arrivals.get(rank)), rank);
      sleep(step);
    }
  }

  private void decline(Step step) {
    parallel(() -> each(step, n -> {}), () -> {
      sleep(step);
      try {
        payer.act("card " + step.name, Player::refuse, step.withoutUndo().bill());
      } catch (RuntimeException e) {
        if (!Player.isDeclined(e)) throw e;
        decide(step, books.size());
      }
    });
  }
}
