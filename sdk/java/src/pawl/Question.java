package pawl;

import java.time.Duration;

/** An open question, whose answer is a T. See {@link Pawl#ask} and {@link Target#delegate}. */
public final class Question<T> {
  private final String id; // null for a delegate
  private final Codec answer;
  private final Run run; // of a delegate, whose end names it by its number
  private final int number;

  Question(String id, Codec answer) {
    this(id, answer, null, 0);
  }

  Question(String id, Codec answer, Run run, int number) {
    this.id = id;
    this.answer = answer;
    this.run = run;
    this.number = number;
  }

  static <T> Question<T> ask(String name, Codec answer, Json schema, Object subject, Duration within, T example) {
    var m = Message.of("ask").with("name", name).with("within", within).with("input", Codec.loose("the subject", subject).orAbsent())
        .with("value", answer.write("the example", example).orAbsent()).with("shape", schema);
    return new Question<>(Context.request(m, Context.running("ask")).id(), answer);
  }

  /** Identifies the question for {@link Pawl#answer}, in a link or for a webhook. A delegate has no id. */
  public String id() {
    if (id == null) throw new PawlError("bad_method", "a delegate leaves when the method ends: wait for it with onAll, onAny or onAnswer");
    return id;
  }

  /** Waits, and holds the actor meanwhile: for answers within seconds. Otherwise use {@link Ref#onAnswer}. */
  public T await() {
    return Context.request(Message.of("await").with("inv", id()), Context.running("await")).value(answer, null);
  }

  boolean isDelegate() {
    return id == null;
  }

  /** Returns its name in the end of a run. */
  Object part(Run of) {
    if (!isDelegate()) return id;
    if (of != run) throw new PawlError("tail_misuse", "the next step cannot wait for a delegate of another attempt");
    return (long) number;
  }
}
