import static pawl.Pawl.ref;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import pawl.*;

/** One attempt of a run. ../life.go describes the verbs. */
class Play {
  record Step(String verb, String name, Player.Order order, boolean reads, boolean paged, boolean currency, boolean booked, String undo,
      String declared, List<List<Step>> blocks, String form) {
    String what() { return order.what(); }
    Declaration declaration() { return Declaration.valueOf(declared.toUpperCase(Locale.ROOT) + "_STEP"); }
    ActOption[] options() {
      var options = new ArrayList<ActOption>();
      if (!declared.isEmpty()) options.add(declaration());
      if (verb.equals("insist")) options.add(new Backoff().first(DECADES).max(DECADES).keyLife(DECADES.multipliedBy(2)));
      return options.toArray(ActOption[]::new);
    }
    <O> Target<O, RuntimeException> declare(Target<O, RuntimeException> target) { return declared.isEmpty() ? target : target.declared(declaration()); }
  }

  /** The type of an order in a release that has added a field. */
  record PricedOrder(String deed, String what, int sum, String currency) {}

  record Price(int cents, String note) {}

  record RenamedPrice(int amount, String note) {}

  record WiderPrice(int cents, String note, String currency) {}

  record NarrowerPrice(String note) {}

  private static final int PRICE = 5;
  private static final Duration DECADES = Duration.ofDays(20000);

  final List<String> books;
  private final Map<String, Integer> sums = new HashMap<>();
  private final Map<String, Invocation<String, RuntimeException>> parcels = new HashMap<>();

  Play(List<String> books) {
    this.books = new ArrayList<>(books);
  }

  void block(List<Step> steps) {
    for (Step step : steps) {
      step(step);
      if (step.booked) books.add(step.what());
    }
  }

  private void step(Step step) {
    switch (step.verb) {
      case "act", "insist" -> {
        if (step.order.deed().equals("transfer")) act(step, new Player.Order("transfer", step.what(), sums.get(step.what())));
        else if (step.currency) act(step, new PricedOrder(step.order.deed(), step.what(), step.order.sum(), ""));
        else act(step, step.order);
      }
      case "deposit", "quote" -> sums.put(step.what(), learn(step));
      case "reject" -> throw new Failure("the order is not valid");
      case "wait" -> Workflow.receive(step.name, Boolean.class);
      case "gather" -> {
        var events = Workflow.askBatch(step.name, Boolean.class, new Batch(1, null, null), null);
        events.await();
        events.reply("passed");
      }
      case "note" -> ref(Player.Digest.class, step.what().split("\\.")[0]).target(Player.Digest::run, "").offerOrStartNext("note", step.what(), step.what());
      case "withdraw" -> ref(Player.Claim.class, step.what()).cancelRunOrWait("withdrawn");
      case "claim" -> ref(Player.Claim.class, step.what()).start(Player.Claim::run, step.what());
      case "send" -> parcels.put(step.what(), ref(Player.Parcel.class, step.what()).start(Player.Parcel::run, step.what()));
      case "collect" -> {
        String result = parcels.get(step.what()).result();
        if (!step.what().equals(result)) throw new Failure(step.what() + " has the result " + result);
      }
      case "approve" -> Pawl.ask(step.name, Boolean.class, step.order, null).await();
      case "child" -> child(step);
      case "queue" -> queue(step);
      case "sleep" -> Workflow.sleep(step.name, DECADES);
      case "checkout" -> step.declare(ref(Player.Desk.class, step.what()).target(Player.Desk::checkout, step.what())).call();
      case "all" -> Workflow.parallel(() -> block(step.blocks.get(0)), () -> block(step.blocks.get(1)));
      case "guard" -> guard(step);
      case "retrying" -> retrying(step);
      case "bug" -> bug(step);
      case "drop" -> Pawl.dropUndos();
      case "either" -> block(step.blocks.get(patched(step) ? 0 : 1));
      case "if" -> {
        if (patched(step)) block(step.blocks.get(0));
      }
      case "unless" -> {
        if (!patched(step)) block(step.blocks.get(0));
      }
      default -> throw new IllegalArgumentException(step.verb);
    }
  }

  private static int learn(Step step) {
    return switch (step.form == null ? "" : step.form) {
      case "renamed" -> learn(step, RenamedPrice.class, new RenamedPrice(PRICE, "")).amount;
      case "added" -> learn(step, WiderPrice.class, new WiderPrice(PRICE, "", "EUR")).cents;
      case "dropped" -> {
        learn(step, NarrowerPrice.class, null);
        yield 0;
      }
      default -> learn(step, Price.class, new Price(PRICE, "")).cents;
    };
  }

  private static <T> T learn(Step step, Class<T> type, T quoted) {
    if (step.verb.equals("deposit")) return Workflow.receive(step.name, type);
    return Pawl.actOn(step.name, type, (order, key) -> {
      Player.request(order, key);
      return quoted;
    }, step.order, null, step.options());
  }

  /** A helper, so that only the call stack tells two places apart. */
  private static boolean patched(Step step) {
    return Pawl.patched(step.name);
  }

  private static <I> void act(Step step, I input) {
    Target<?, ?> undo = switch (step.undo) {
      case "undo" -> ref(Player.Desk.class, step.what()).target(Player.Desk::takeBack, step.what());
      case "function" -> Pawl.undo(Player.Revoke.class);
      case "finally" -> Pawl.undoFinally(Player.Revoke.class);
      default -> null;
    };
    var order = input instanceof Player.Order plain ? plain : step.order;
    if (!step.reads) {
      Pawl.actOn(step.name, (given, key) -> send(step, order, key), input, undo, step.options());
      return;
    }
    String receipt = Pawl.actOn(step.name, String.class, (given, key) -> send(step, order, key), input, undo, step.options());
    if (!step.what().equals(receipt)) throw new Failure(step.what() + " has the receipt " + receipt);
  }

  /** Begins with the pages that no earlier try has committed. */
  private static String send(Step step, Player.Order order, String key) {
    for (int page = Pawl.savedProgress(Integer.class).orElse(0); step.paged && page < step.order.sum(); page++) {
      Player.request(new Player.Order("page", step.what(), page), key);
      Pawl.commitProgress(page + 1);
    }
    return Player.request(order, key);
  }

  private void child(Step step) {
    var leg = new Player.Leg(step.what(), 0, List.of());
    books.addAll(step.declare(ref(Player.Life.class, step.what()).target(Player.Life::run, leg)).delegate(step.name).await());
  }

  private void queue(Step step) {
    var leg = new Player.Leg(step.what(), 0, List.of());
    books.addAll(step.declare(ref(Player.Booth.class, step.what()).target(Player.Booth::run, leg)).delegate(step.name).await());
  }

  private void guard(Step step) {
    try {
      block(step.blocks.get(0));
    } finally {
      Pawl.cleanUp(() -> block(step.blocks.get(1)));
    }
  }

  private void retrying(Step step) {
    try {
      block(step.blocks.get(0));
    } catch (RuntimeException e) {
      // A refusal that follows saved progress, or a try without an answer, is no Refused.
      boolean isInDoubt = Pawl.outcomeUnknown(e) && !(e instanceof PawlError);
      throw e instanceof Player.Refused || isInDoubt ? new Retry("refused", Duration.ofHours(1)) : e;
    }
  }

  private void bug(Step step) {
    try {
      throw new IllegalStateException("a typo");
    } catch (IllegalStateException e) {
      block(step.blocks.get(0));
      throw e;
    }
  }
}
