package pawl;

import java.io.Serializable;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A query for the runs of one workflow. Get it from {@link Pawl#runs}, add filters, and call {@link #list} or {@link #page}:
 * {@code runs(Order.class).label("customer", "ann").list()}. It also reads the steps of a run, and can redo a run. It is immutable, so each
 * filter returns a changed copy.
 */
@SuppressWarnings("overloads") // a reference to a method selects the right one
public final class Runs {
  /**
   * One run, as {@link #list} returns it.
   *
   * @param status as in {@link Invocation.Status}
   * @param why why the run has not ended, or the error with which it ended
   * @param labels those from {@link Pawl#setLabel}, and those of the start except for the trace context
   * @param at the steps at which the run is working or waiting, or at which a parked or failed run stopped
   * @param release the version of the application that started the run
   * @param ended null if the run has not ended
   */
  public record Info(String id, String status, String why, Map<String, String> labels, List<String> at, String release, Instant created, Instant ended) {}

  /**
   * One run on a {@link Page}. It has the values of an {@link Info}, and four more, which are null unless you passed the workflow's method to
   * {@code page}.
   *
   * @param input the input of the start, or of the last tail call. An ended run has it for as long as the run is in the history
   * @param error the error with which the run ended or was parked
   * @param unreadable if the input or the result does not decode, and is therefore null, this says why
   */
  public record Listed<I, O>(String id, String status, String why, Map<String, String> labels, List<String> at, String release, Instant created,
      Instant ended, I input, O result, Exception error, String unreadable) {}

  /**
   * One page of runs, from {@link #page}.
   *
   * @param next the cursor of the next page, or null on the last page. You can put it into a URL without escaping it
   */
  public record Page<I, O>(List<Listed<I, O>> runs, String next) {}

  /**
   * One step of a run, from {@link #steps}. A value that does not apply is null or 0.
   *
   * @param name such as {@code remind}, or {@code remind#2} for the second step with that name
   * @param kind {@code action}, {@code call}, {@code tell}, {@code offer} (a sent event), {@code schedule}, {@code cancel}, {@code delegate}
   *     (a child), {@code sleep} or {@code question} (a wait for an event)
   * @param status queued, running, waiting, retrying, parked, done, failed or canceled
   * @param id the idempotency key of an action, or the invocation id of a call, a tell or a child
   * @param input the input as plain JSON, if it has at most 120 bytes
   * @param excerpt the beginning of a longer input
   * @param value the result as plain JSON, if it has at most 4 KiB
   * @param size the number of bytes of a longer result
   * @param doubt true if the action has no result, and may or may not have taken effect
   * @param tries the number of attempts of an action
   * @param until when an open sleep ends, an open wait for an event expires, or the next attempt of an action is due
   */
  public record Step(String name, String kind, String status, String id, Object input, String excerpt, Object value, int size, String error,
      boolean doubt, int tries, Instant began, Instant ended, Instant until) {}

  /**
   * What a redo does with a run and its children, from {@link #planRedo} or {@link #redo}.
   *
   * @param from the step from which the run repeats, or null
   * @param why the reason if that is not the step that you named, or null
   * @param digest identifies this plan, so that {@link #redo} can reject a redo that would differ from it
   */
  public record RedoPlan(String id, String run, String from, String why, List<RedoStep> steps, List<RedoPlan> children, String digest) {
    /** Creates a plan, and replaces a null list with an empty one. */
    public RedoPlan {
      steps = Objects.requireNonNullElse(steps, List.of());
      children = Objects.requireNonNullElse(children, List.of());
    }
  }

  /**
   * A step that a redo affects. Its {@code fate} says how: {@code again}, {@code was_undone}, {@code undo}, {@code report}, {@code repeat},
   * {@code keeps_result}, {@code same_key}, {@code keeps_answer} or {@code goes_on}.
   */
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

  /** Selects the run with this id. Pawl reads only that run, so the query is fast however many runs there are. */
  public Runs id(String id) {
    return with("id", id);
  }

  /** Selects the runs that have one of these statuses, such as {@code "waiting"} or {@code "parked"}. {@link Invocation.Status} lists them all. */
  public Runs status(String... statuses) {
    return with("status", String.join(",", statuses));
  }

  /** Selects the runs whose label has this value. A workflow sets labels with {@link Pawl#setLabel}. */
  public Runs label(String key, String value) {
    var more = new TreeMap<>(labels);
    more.put(key, Objects.requireNonNull(value, "the value of a label"));
    return new Runs(workflow, filter, more, choices);
  }

  /** Selects the runs that are working, waiting or stopped at the step with this name. */
  public Runs at(String step) {
    return with("at", step);
  }

  /** Selects the runs that this version of your application started. Pass {@code "none"} for runs that have no version. */
  public Runs release(String version) {
    return with("release", version);
  }

  /** Selects the runs that were created, ended or parked at this time or later. */
  public Runs since(Instant time) {
    return with("since", time);
  }

  /** Selects the runs that were created before this time. */
  public Runs until(Instant time) {
    return with("until", time);
  }

  /**
   * Makes {@link #since} and {@link #until} both compare the same time: {@code "created"} or {@code "ended"}. Use it for reports, so that no
   * run appears in two adjacent ranges.
   */
  public Runs by(String time) {
    return with("by", time);
  }

  /** Sets the most runs in a list or a page. The default is 100, and the maximum is 10,000. */
  public Runs limit(int limit) {
    return with("limit", limit);
  }

  /** Returns the selected runs, the most recently changed first. It returns at most 100, unless you set {@link #limit}. */
  public List<Info> list() {
    return List.of(read("runs", new Message().with(filter).with("labels", labels), Info[].class));
  }

  /**
   * Returns one page of the selected runs, in the order of {@link #list}. Pass null or "" for the first page, and {@link Page#next} for the
   * next one. A malformed cursor gives the error {@code bad_payload}.
   *
   * <p>A page ends early when it reaches 4 MiB. A run that changes while you are paging moves to the first page, so you may miss it.
   */
  public Page<Void, Void> page(String cursor) {
    return readPage(cursor, null);
  }

  /**
   * Returns one page of runs with their inputs, results and errors. Pass the workflow's method, which supplies the types:
   * {@code page(cursor, Order::run)}. Otherwise it works like {@link #page(String)}.
   */
  public <A extends Workflow, I, O, X extends Exception> Page<I, O> page(String cursor, Ref.Method1<A, I, O, X> function) { return readPage(cursor, function); }

  /** Returns one page of runs with their inputs, results and errors. See {@link #page(String, Ref.Method1)}. */
  public <A extends Workflow, O, X extends Exception> Page<Void, O> page(String cursor, Ref.Method0<A, O, X> function) { return readPage(cursor, function); }

  /** Returns one page of runs with their inputs, results and errors. See {@link #page(String, Ref.Method1)}. */
  public <A extends Workflow, I, X extends Exception> Page<I, Void> page(String cursor, Ref.Void1<A, I, X> function) { return readPage(cursor, function); }

  /** Returns one page of runs with their inputs, results and errors. See {@link #page(String, Ref.Method1)}. */
  public <A extends Workflow, X extends Exception> Page<Void, Void> page(String cursor, Ref.Void0<A, X> function) { return readPage(cursor, function); }

  private <I, O> Page<I, O> readPage(String cursor, Serializable reference) {
    ActorMethod function = reference == null ? null : ActorType.of(workflow).referred(reference);
    Message input = new Message().with(filter).with("labels", labels).with("cursor", cursor).with("values", function != null);
    return RunPages.decode(read("page", input, RunPages.Page.class), function);
  }

  /**
   * Returns the steps of the run with this id, in the order in which they started. It throws the error {@code not_found} if there is no such
   * run.
   */
  public List<Step> steps(String id) {
    return List.of(read("steps", new Message().with("id", Objects.requireNonNull(id, "the id of a run")), Step[].class));
  }

  /**
   * Returns the progress of a run's actions that have no result yet, by step name. Each value is what the action last passed to
   * {@link Pawl#saveProgress}, as plain JSON of up to 4 KiB. It throws the error {@code not_found} if there is no such run.
   */
  public Map<String, Object> progress(String id) {
    Map<String, Object> saved = new LinkedHashMap<>();
    for (Progress step : read("steps", new Message().with("id", Objects.requireNonNull(id, "the id of a run")), Progress[].class)) {
      if (step.progress() != null) saved.put(step.name(), step.progress());
    }
    return saved;
  }

  /** This is separate from Step, because a further record component would break the record patterns of applications. */
  record Progress(String name, Object progress) {}

  /**
   * Waits until a run has ended, and its undos and those of its children have ended too. Use it when you need the refund to be done, because
   * {@link Invocation#result} can throw before the undos finish. It throws the error {@code parked} if the run or one of the undos is waiting
   * for an operator.
   */
  public void waitUndos(String id) {
    operate("undos", new Message().with("id", Objects.requireNonNull(id, "the id of a run")), Object.class);
  }

  /**
   * Names the steps that keep their recorded results in {@link #planRedo} and {@link #redo}. Use it for steps without a {@link Declaration},
   * and for waits that should keep the event that they received.
   */
  public Runs keeping(String... steps) {
    return new Runs(workflow, filter, labels, new Message().with(choices).with("keep", List.of(steps)));
  }

  /**
   * Names the steps that run again in {@link #planRedo} and {@link #redo}. Use it for steps without a {@link Declaration}, and for waits that
   * should wait for a new event.
   */
  public Runs repeating(String... steps) {
    return new Runs(workflow, filter, labels, new Message().with(choices).with("repeat", List.of(steps)));
  }

  /** Returns what {@link #redo} would do, and changes nothing. Review the plan, and then pass it to {@code redo}. */
  public RedoPlan planRedo(String id, String from) {
    return operate("redo", redoOf(id, from).with("dry_run", true), RedoPlan.class);
  }

  /**
   * Makes a waiting, parked or failed run repeat its steps from a chosen step, for example after a bug gave that step a wrong input. It
   * returns what it did.
   *
   * @param from the name of the first step to repeat. With null, the run is only replayed, and continues where it is
   * @param plan a result of {@link #planRedo}: Pawl rejects the redo if it would do anything else. Pass null to skip that check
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
    return Context.request(Message.of("operate").with("name", name).with("input", input.with("workflow", Shape.nameOf(workflow)))).value(Codec.of(result), null);
  }

  static void setLabel(String key, String value) {
    Run run = Context.maybeRunning("setLabel");
    if (run == null || !run.isWorkflow()) throw Misuse.refused(new PawlError("bad_method", "setLabel works only in a workflow. To find actors, mark a field with @Indexed"));
    run.effect(Message.of("label").with("name", Objects.requireNonNull(key, "the key of a label")).with("text", value));
  }
}
