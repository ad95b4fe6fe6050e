package pawl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** An open question, whose answer is a T. See {@link Pawl#ask}, {@link Target#delegate} and {@link Workflow#timer}. */
public final class Question<T> {
  private final String name;
  private final String id; // null for a delegate
  private final Codec answer;
  private final ActorMethod callee; // of a delegate
  private final Run run; // of a delegate, whose end names it by its number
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

  /** Asks and waits at once, so that the question shares the record of its wait. */
  static <T> T receive(String name, Codec answer, Json schema, Duration within) {
    var m = Message.of("ask").with("name", name).with("within", within).with("shape", schema).with("waits", true);
    return new Question<T>(name, Context.request(m, Context.running("ask")).id(), answer, null, null, 0).await();
  }

  static <T> Question<List<T>> askBatch(String name, Class<T> event, Batch batch, Duration within) {
    Run run = Context.inWorkflow("receiveBatch");
    run.link.need("replies");
    var m = Message.of("ask").with("name", name).with("within", within).with("shape", AnswerSchema.of(event)).with("batch", batch.members());
    return new Question<>(name, Context.request(m, run).id(), Codec.of(event), null, null, 0);
  }

  static Question<Void> timer(String name, Message end) {
    var m = Message.of("sleep").with("name", Objects.requireNonNull(name)).with(end);
    return new Question<>(name, Context.request(m, Context.inWorkflow("sleep")).id(), Codec.of(Void.class), null, null, 0);
  }

  /** Returns the question of the delegate that a run has just sent. */
  static <T> Question<T> delegate(String name, ActorMethod callee, Run run) {
    return new Question<>(name, null, callee.result(), callee, run, run.delegates++);
  }

  /** Returns the name that the code has given to it. */
  public String name() {
    return name;
  }

  /** Identifies the question for {@link Pawl#answer}, in a link or for a webhook. A delegate has no id. */
  public String id() {
    if (id != null) return id;
    throw new PawlError("bad_method", run.isWorkflow() ? "the Question that delegate returns has no id: wait for the child with await, all or any"
        : "a child starts only when the method ends: wait for it with onAll, onAny or onAnswer");
  }

  /**
   * Returns the answer, or throws its error, such as {@link Expired}. A {@link Workflow} waits on disk, for any time. A method
   * holds its actor meanwhile, which suits answers within seconds: otherwise use {@link Ref#onAnswer}.
   */
  public T await() {
    Run waiting = Context.running("await");
    if (!waiting.isWorkflow()) return Context.request(Message.of("await").with("inv", id()), waiting).value(answer, null);
    if (received == null) awaitAll(List.of(this));
    return Question.<T>resultOf(this).value();
  }

  /**
   * In a workflow: ends a question that has lost an {@code any}. It takes no more answers, and {@link #await} throws {@link Expired}. An answer
   * that has come already waits for the next question with the name. It does nothing for a timer, or once the code has received the answer.
   */
  public void close() {
    Run closing = Context.inWorkflow("close");
    closing.link.need("events");
    Context.request(Message.of("close").with("inv", id()), closing).await();
  }

  /**
   * In a workflow: replies, once, to the event that the code has received from the question, or to each event of its batch. The sender
   * of a {@link Ref#request} gets the value.
   */
  public void reply(Object value) {
    Run replying = Context.inWorkflow("reply");
    replying.link.need("replies");
    Context.request(Message.of("reply").with("inv", id()).with("value", Codec.loose("the reply", value)), replying).await();
  }

  /** Lets a workflow wait until each question has received its answer. */
  static void awaitAll(List<? extends Question<?>> questions) {
    Run run = Context.inWorkflow("all");
    if (questions.isEmpty()) return;
    List<Message> answers = waitFor(run, "all", questions).get("answers");
    int i = 0;
    for (Question<?> question : questions) question.received = answers.get(i++);
  }

  /** Lets a workflow wait until one question has received its answer, and returns its position. */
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

  /** Decodes the answer that a question has received. A value that does not fit its type is the error of that result. */
  static <T> Result<T> resultOf(Question<? extends T> q) {
    if (q.received.has("error")) return new Result<>(q.name, null, Errors.failure(q.received.get("error"), q.callee));
    if (q.received.has("guess")) return new Result<>(q.name, Placeholders.<T>of(q.run, q.received, q.answer), null);
    try {
      return new Result<>(q.name, q.<T>decoded(), null);
    } catch (PawlError e) {
      q.reportRejection(e);
      return new Result<>(q.name, null, e);
    }
  }

  /** Lets the sender of a request learn why its event does not decode. */
  private void reportRejection(PawlError e) {
    Run reading = Context.get().workflow();
    if (isDelegate() || reading == null || reading.over || !e.code().equals("bad_payload") || !reading.link.can("requests")) return;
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

  /** Returns its name in a wait, or in the end of a run. */
  Object part(Run of) {
    if (!isDelegate()) return id;
    if (of != run) throw new PawlError("tail_misuse", "the next step cannot wait for a child that another attempt of the method started");
    return (long) number;
  }
}
