package pawl;

import java.io.Serializable;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Finds the runs of a workflow, and reads their steps: {@code runs(Order.class).label("customer", "ann").list()}. It is immutable. */
@SuppressWarnings("overloads") // a reference to a method selects the right one
public final class Runs {
  /**
   * A run. Status and why are those of an {@link Invocation.Status}. At names the steps at which it works or waits, or at which a parked
   * or failed run has stopped. Release is the version of the application that has begun it. Ended may be null. The labels are
   * those of {@link Pawl#setLabel}, and those of its start without the trace context.
   */
  public record Info(String id, String status, String why, Map<String, String> labels, List<String> at, String release, Instant created, Instant ended) {}

  /**
   * A run on a page. It begins as an {@link Info}, and its further components are null unless the page has values.
   *
   * @param input that of the start, or of the last tail call; an ended run has it until the history drops that run
   * @param error with which it has ended or was parked
   * @param unreadable says why the input or the result cannot be decoded, and is therefore null
   */
  public record Listed<I, O>(String id, String status, String why, Map<String, String> labels, List<String> at, String release, Instant created,
      Instant ended, I input, O result, Exception error, String unreadable) {}

  /** A part of a list of runs. Next is the cursor of the next page, which needs no escapes in a URL, or null if no run follows. */
  public record Page<I, O>(List<Listed<I, O>> runs, String next) {}

  /**
   * A step of a run. What it lacks is null or 0.
   *
   * @param name such as "remind", and "remind#2" when the name comes again
   * @param kind action, call, tell, offer, schedule, cancel, delegate, sleep or question
   * @param status queued, running, waiting, retrying, parked, done, failed or canceled
   * @param id the idempotency key of an action, or the invocation of a call, a tell or a delegate
   * @param input plain JSON of up to 120 bytes; excerpt has the beginning of a longer input
   * @param value plain JSON of up to 4 KiB; size has the bytes of a longer result
   * @param doubt the action has no result, and may have happened
   * @param until the end of an open sleep, the expiry of an open question, or the next try of an action
   */
  public record Step(String name, String kind, String status, String id, Object input, String excerpt, Object value, int size, String error,
      boolean doubt, int tries, Instant began, Instant ended, Instant until) {}

  /**
   * What a redo does with a run and its children. From is the step at which it begins, and why the reason if another step was named; both
   * may be null.
   */
  public record RedoPlan(String id, String run, String from, String why, List<RedoStep> steps, List<RedoPlan> children, String digest) {
    /** Takes null for an empty list. */
    public RedoPlan {
      steps = Objects.requireNonNullElse(steps, List.of());
      children = Objects.requireNonNullElse(children, List.of());
    }
  }

  /** A step that a redo changes. Its fate is again, was_undone, undo, report, repeat, keeps_result, same_key, keeps_answer or goes_on. */
  public record RedoStep(String name, String kind, String fate) {}

  private final Class<? extends Workflow> workflow;
  private final Message filter;
  private final Map<String, String> labels;
  private final Message choices; // of a redo

  Runs(Class<? extends Workflow> type) {
    this(type, new Message(), Map.of(), new Message());
  }

  private Runs(Class<? extends Workflow> workflow, Message filter, Map<String, String> labels, Message choices) {
    this.choices = choices;
    this.workflow = workflow;
    this.filter = filter;
    this.labels = labels;
  }

  /** Selects the run with an id. Only that run is read, however many runs there are. */
  public Runs id(String id) {
    return with("id", id);
  }

  /** Selects the runs with one of some statuses. */
  public Runs status(String... statuses) {
    return with("status", String.join(",", statuses));
  }

  /** Selects the runs with a label: see {@link Pawl#setLabel}. */
  public Runs label(String key, String value) {
    var more = new TreeMap<>(labels);
    more.put(key, Objects.requireNonNull(value, "the value of a label"));
    return new Runs(workflow, filter, more, choices);
  }

  /** Selects the runs that work, wait or have stopped at the step with a name. */
  public Runs at(String step) {
    return with("at", step);
  }

  /** Selects the runs that a version of the application has begun, or "none". */
  public Runs release(String version) {
    return with("release", version);
  }

  /** Selects the runs that were created, ended or parked at a time or later. */
  public Runs since(Instant time) {
    return with("since", time);
  }

  /** Selects the runs that were created before a time. */
  public Runs until(Instant time) {
    return with("until", time);
  }

  /** Lets since and until bound only the time "created" or "ended", so that adjacent ranges have no run in common. */
  public Runs by(String time) {
    return with("by", time);
  }

  /** Sets the length of the list or the page, which is 100 by default and at most 10,000. */
  public Runs limit(int limit) {
    return with("limit", limit);
  }

  /** Returns the selected runs, the last changed first. */
  public List<Info> list() {
    return List.of(read("runs", new Message().with(filter).with("labels", labels), Info[].class));
  }

  /**
   * Returns one page of {@link #list}: the first if the cursor is null or empty. A page ends early after 4 MiB. A run that changes between two
   * pages moves to the first page. It throws {@code bad_payload} for a malformed cursor.
   */
  public Page<Void, Void> page(String cursor) {
    return readPage(cursor, null);
  }

  /** Returns a page with the inputs, results and errors, in the types of the workflow's function: {@code page(cursor, Order::run)}. */
  public <A extends Workflow, I, O, X extends Exception> Page<I, O> page(String cursor, Ref.Method1<A, I, O, X> function) { return readPage(cursor, function); }
  public <A extends Workflow, O, X extends Exception> Page<Void, O> page(String cursor, Ref.Method0<A, O, X> function) { return readPage(cursor, function); }
  public <A extends Workflow, I, X extends Exception> Page<I, Void> page(String cursor, Ref.Void1<A, I, X> function) { return readPage(cursor, function); }
  public <A extends Workflow, X extends Exception> Page<Void, Void> page(String cursor, Ref.Void0<A, X> function) { return readPage(cursor, function); }

  private <I, O> Page<I, O> readPage(String cursor, Serializable reference) {
    ActorMethod function = reference == null ? null : ActorType.of(workflow).referred(reference);
    Message input = new Message().with(filter).with("labels", labels).with("cursor", cursor).with("values", function != null);
    return RunPages.decode(read("page", input, RunPages.Page.class), function);
  }

  /** Returns the steps of a run in the order of their beginnings. It throws {@code not_found} if there is no such run. */
  public List<Step> steps(String id) {
    return List.of(read("steps", new Message().with("id", Objects.requireNonNull(id, "the id of a run")), Step[].class));
  }

  /**
   * Returns what the actions without a value have saved last with {@link Pawl#saveProgress}, as plain JSON of up to 4 KiB, by the names of
   * their steps. It throws {@code not_found} if there is no such run.
   */
  public Map<String, Object> progress(String id) {
    Map<String, Object> saved = new LinkedHashMap<>();
    for (Progress step : read("steps", new Message().with("id", Objects.requireNonNull(id, "the id of a run")), Progress[].class)) {
      if (step.progress() != null) saved.put(step.name(), step.progress());
    }
    return saved;
  }

  /** Is no part of Step, since a further component would break the record patterns of applications. */
  record Progress(String name, Object progress) {}

  /** Returns when a run has ended, and so have its undos and those of its children. It throws {@code parked} if the run or one of the undos waits for an operator. */
  public void waitUndos(String id) {
    operate("undos", new Message().with("id", Objects.requireNonNull(id, "the id of a run")), Object.class);
  }

  /** Names undeclared steps that keep their results in {@link #planRedo} and {@link #redo}, and questions that keep their answers. */
  public Runs keeping(String... steps) {
    return new Runs(workflow, filter, labels, new Message().with(choices).with("keep", List.of(steps)));
  }

  /** Names undeclared steps that run again there, and questions that are asked again. */
  public Runs repeating(String... steps) {
    return new Runs(workflow, filter, labels, new Message().with(choices).with("repeat", List.of(steps)));
  }

  /** Returns what {@link #redo} would do, and changes nothing. */
  public RedoPlan planRedo(String id, String from) {
    return operate("redo", redoOf(id, from).with("dry_run", true), RedoPlan.class);
  }

  /**
   * Lets a waiting, parked or failed run repeat its steps from one on, and returns what it has done. If from is null, the run is replayed,
   * and continues where it is. Unless plan is null, any other redo is refused.
   */
  public RedoPlan redo(String id, String from, RedoPlan plan) {
    return operate("redo", redoOf(id, from).with("digest", plan == null ? null : plan.digest()), RedoPlan.class);
  }

  private Message redoOf(String id, String from) {
    return new Message().with(choices).with("id", Objects.requireNonNull(id, "the id of a run")).with("from", from);
  }

  private Runs with(String name, Object value) {
    return new Runs(workflow, new Message().with(filter).with(name, Objects.requireNonNull(value, name)), labels, choices);
  }

  /** Is operate for a list, which an action reads as a client does. */
  private <T> T read(String name, Message input, Class<T> result) {
    if (Context.get().action() == null) return operate(name, input, result);
    return new Context(null, null, null).within(() -> operate(name, input, result));
  }

  /** Calls a function of operators in the engine. */
  private <T> T operate(String name, Message input, Class<T> result) {
    Context.need("operate");
    return Context.request(Message.of("operate").with("name", name).with("input", input.with("workflow", Shape.nameOf(workflow)))).value(Codec.of(result), null);
  }

  static void setLabel(String key, String value) {
    Run run = Context.maybeRunning("setLabel");
    if (run == null || !run.isWorkflow()) throw Misuse.refused(new PawlError("bad_method", "setLabel works only in a workflow. To find actors, mark a field with @Indexed"));
    Context.need("operate");
    run.effect(Message.of("label").with("name", Objects.requireNonNull(key, "the key of a label")).with("text", value));
  }
}
