package pawl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * A handle for something that your code can wait for: an event ({@link Pawl#ask}), a child workflow ({@link Target#delegate}) or a timer
 * ({@link Workflow#timer}). Wait for one with {@link #await}, and for several with {@link Workflow#all} or {@link Workflow#any}.
 *
 * @param <T> the type of the event, or of the child's result
 */
public final class Question<T> {
  private final String name;
  private final String id; // null for a child
  private final Codec answer;
  private final ActorMethod callee; // of a child
  private final Run run; // of a child, whose end names it by its number
  private final int number;
  private Message received; // the answer, once a wait of a workflow has returned it

  private Question(String name, String id, Codec answer, ActorMethod callee, Run run, int number) {
    this.name = name;
    this.id = id;
    this.answer = answer;
    this.callee = callee;
    this.run = run;
    this.number = number;
  }

  static <T> Question<T> ask(String name, Codec answer, Json schema, Object subject, Duration within, T example) {
    var m = Message.of("ask").with("name", name).with("within", within).with("input", Codec.loose("the subject", subject).orAbsent())
        .with("value", answer.write("the example", example).orAbsent()).with("shape", schema);
    return new Question<>(name, Context.request(m, Context.running("ask")).id(), answer, null, null, 0);
  }

  /** Opens the wait and blocks at once, so that both share one record. */
  static <T> T receive(String name, Codec answer, Json schema, Duration within) {
    var m = Message.of("ask").with("name", name).with("within", within).with("shape", schema).with("waits", true);
    return new Question<T>(name, Context.request(m, Context.running("ask")).id(), answer, null, null, 0).await();
  }

  static <T> Question<List<T>> askBatch(String name, Class<T> event, Batch batch, Duration within) {
    Run run = Context.inWorkflow("receiveBatch");
    var m = Message.of("ask").with("name", name).with("within", within).with("shape", AnswerSchema.of(event)).with("batch", batch.members());
    return new Question<>(name, Context.request(m, run).id(), Codec.of(event), null, null, 0);
  }

  static Question<Void> timer(String name, Message end) {
    var m = Message.of("sleep").with("name", Objects.requireNonNull(name)).with(end);
    return new Question<>(name, Context.request(m, Context.inWorkflow("sleep")).id(), Codec.of(Void.class), null, null, 0);
  }

  /** Returns the handle of the child that a run just sent. */
  static <T> Question<T> delegate(String name, ActorMethod callee, Run run) {
    return new Question<>(name, null, callee.result(), callee, run, run.delegates++);
  }

  /** Returns the name that your code gave to this event, child or timer. */
  public String name() {
    return name;
  }

  /**
   * Returns the id with which {@link Pawl#answer} sends an event to exactly this wait. Put it into an approval link, for example, or give it
   * to a webhook. The handle of a child has no id, and throws a {@link PawlError}.
   */
  public String id() {
    if (id != null) return id;
    throw new PawlError("bad_method", "the handle of a child workflow has no id: wait for the child with await, all or any");
  }

  /**
   * Waits for the value and returns it, or throws the error, such as {@link Expired}.
   *
   * <p>A {@link Workflow} waits on disk, for any length of time. A method of an actor blocks its actor while it waits, so use it there only
   * for waits of seconds. For longer waits, write a workflow.
   */
  public T await() {
    Run waiting = Context.running("await");
    if (!waiting.isWorkflow()) return Context.request(Message.of("await").with("inv", id()), waiting).value(answer, null);
    if (received == null) awaitAll(List.of(this));
    return Question.<T>resultOf(this).value();
  }

  /**
   * Ends this wait for an event, typically after something else won {@link Workflow#any}. Only a workflow can call it. The wait then accepts
   * no more events, and {@link #await} throws {@link Expired}.
   *
   * <p>An event that already arrived stays buffered for the next wait with this name. The call does nothing for a timer, or if your code
   * already received the event.
   */
  public void close() {
    Run closing = Context.inWorkflow("close");
    Context.request(Message.of("close").with("inv", id()), closing).await();
  }

  /**
   * Sends a reply to the event that this wait received, or to each event of its batch. A sender that used {@link Ref#request} gets the value
   * as its result. Only a workflow can reply, and only once.
   */
  public void reply(Object value) {
    Run replying = Context.inWorkflow("reply");
    Context.request(Message.of("reply").with("inv", id()).with("value", Codec.loose("the reply", value)), replying).await();
  }

  /** Lets a workflow wait until each wait has its value or error. */
  static void awaitAll(List<? extends Question<?>> questions) {
    Run run = Context.inWorkflow("all");
    if (questions.isEmpty()) return;
    List<Message> answers = waitFor(run, "all", questions).get("answers");
    int i = 0;
    for (Question<?> question : questions) question.received = answers.get(i++);
  }

  /** Lets a workflow wait until one wait has its value or error, and returns its position. */
  static int awaitAny(List<? extends Question<?>> questions) {
    Message done = waitFor(Context.inWorkflow("any"), "any", questions);
    int first = (int) done.number("first");
    Question<?> winner = questions.get(first);
    winner.received = done.<List<Message>>get("answers").get(0);
    return first;
  }

  private static Message waitFor(Run run, String member, List<? extends Question<?>> questions) {
    if (!questions.isEmpty()) OpenTransactions.check(run, "wait for", questions.get(0).name());
    Message done = Context.request(Message.of("wait").with(member, questions.stream().map(q -> q.part(run)).toList()), run).await();
    OpenTransactions.checkAfterWait(run);
    return done;
  }

  /** Decodes the value that a wait received. A value that does not decode as its type is the error of that result. */
  static <T> Result<T> resultOf(Question<? extends T> q) {
    if (q.received.has("error")) return new Result<>(q.name, null, FormerHandlers.checked(Errors.failure(q.received.get("error"), q.callee)));
    if (q.received.has("guess")) return new Result<>(q.name, Placeholders.<T>of(q.run, q.received, q.answer), null);
    try {
      return new Result<>(q.name, q.<T>decoded(), null);
    } catch (PawlError | RejectedEvents e) {
      q.reportRejection(e);
      return new Result<>(q.name, null, FormerHandlers.checked(e));
    }
  }

  /** Lets the sender of a request learn why its event does not decode. */
  private void reportRejection(PawlException e) {
    Run reading = Context.get().workflow();
    if (isDelegate() || reading == null || reading.over || !e.code().equals("bad_payload")) return;
    reading.effect(Message.of("reject").with("inv", id).with("text", e.getMessage()));
  }

  @SuppressWarnings("unchecked") // only askBatch asks for a batch, and its T is a List
  private <V> V decoded() {
    if (!received.has("answers")) return single();
    List<Object> accepted = new ArrayList<>();
    List<Json> recorded = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    for (Message event : received.<List<Message>>get("answers")) {
      try {
        accepted.add(answer.read("the answer", event.get("value")));
        recorded.add(event.get("value"));
      } catch (PawlError e) {
        reasons.add(e.getMessage());
      }
    }
    if (recorded.stream().anyMatch(event -> event != null && event.hasParts())) {
      Readings.report(Context.get().run(), id, Json.of(recorded), Json.of(accepted.stream().map(event -> answer.writeUncompared("the answer", event)).toList()));
    }
    if (!reasons.isEmpty()) throw new RejectedEvents(accepted, reasons);
    return (V) Collections.unmodifiableList(accepted);
  }

  private <V> V single() {
    Json recorded = received.get("value");
    V value = answer.read("the answer", recorded);
    if (isDelegate()) Readings.checkResult(run, callee, recorded, value);
    else if (value != null && recorded != null && recorded.hasParts()) Readings.report(Context.get().run(), id, recorded, answer.writeUncompared("the answer", value));
    return value;
  }

  boolean isDelegate() {
    return id == null;
  }

  /** Returns its name in a wait. */
  Object part(Run of) {
    if (!isDelegate()) return id;
    if (of != run) throw new PawlError("tail_misuse", "the workflow cannot wait for a child that another attempt started");
    return (long) number;
  }
}
