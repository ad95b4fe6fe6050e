package pawl;

import java.lang.reflect.Method;
import java.util.List;

/**
 * The base of functions that take back steps with the input I and the result R. Pass the class to {@link Pawl#serve}, and name it in
 * {@link Pawl#undo} or {@link Pawl#undoFinally}. Its name is recorded, so later releases must keep it. Like a {@link Workflow} it has no
 * state, and its fields may only be injected beans and settings, static or transient.
 *
 * <p>I is the type of the step's input, or Void. If it lacks a field that another release has added, the code does not run, and the undo
 * waits for a release that fits.
 *
 * <pre>{@code
 * public class Refund extends UndoFunction<Integer, String> {
 *   public void run(Integer cents, String key, String receipt) throws IOException {
 *     bank.cancel(key);
 *   }
 * }
 *
 * String receipt = actOn("charge", String.class, bank::charge, cents, undo(Refund.class));
 * }</pre>
 */
public abstract class UndoFunction<I, R> extends Actor {
  /** The name under which the engine knows the code of every undo function. */
  static final String METHOD = "@undo";

  static final Method RUN = Unchecked.call(() -> UndoFunction.class.getMethod("run", Object.class, String.class, Object.class));

  protected UndoFunction() {}

  /**
   * Takes a step back, as an action: the code is tried again as in {@link Pawl#act}. After a {@link Failure} or its last try, the undo is parked.
   *
   * @param key the idempotency key of the step; {@link Pawl#actionKey} is the one for this function's own request
   * @param result null if the step is in doubt, so cancel the key where the provider allows that
   */
  public abstract void run(I input, String key, R result) throws Exception;

  /** Returns the options of that action: a {@link Backoff}, and limits. */
  protected List<ActOption> options() {
    return List.of();
  }

  /** Runs the function for the message that begins its invocation. */
  final void invoke(ActorMethod method, Message run) {
    String name = method.owner().name;
    Codec results = Codec.of(Shape.of(getClass()).resolve(RUN.getGenericParameterTypes()[2]), "the result that " + name + " takes");
    I input = read(method.input(), "input", run.get("input"));
    R result = read(results, "the result", run.get("value"));
    if (run.has("from_newer") || method.owner().has(Rule.WHOLE_READINGS)) {
      Readings.requireWhole(name, "input", Readings.lost(run.get("input"), method.input(), input, true));
      Readings.requireWhole(name, "the result", Readings.lost(run.get("value"), results, result, run.has("from_newer")));
    }
    TryInput<I> inputs = TryInput.decoded("the input", input, method.input());
    TryInput<R> values = TryInput.decoded("the result", result, results);
    Actions.perform(name, Codec.of(Void.class), ownKey -> {
      I ownInput = inputs.take();
      R ownResult = values.take();
      if (!DroppedWork.runAndAwait(this, ownInput, run.text("key"), ownResult)) run(ownInput, run.text("key"), ownResult);
      return null;
    }, null, null, options().toArray(ActOption[]::new));
  }

  /** Decodes a value, unless it is absent or the function declares Void for it. */
  private static <T> T read(Codec codec, String what, Json value) {
    return value == null || codec.type == Void.class ? null : codec.read(what, value);
  }
}
