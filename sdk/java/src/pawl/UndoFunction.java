package pawl;

import java.lang.reflect.Method;
import java.util.List;

/**
 * The base class of undos (compensations), such as a refund. Pass your subclass to {@link Pawl#serve}, and attach it to a step with
 * {@link Pawl#undo} or {@link Pawl#undoFinally}. Pawl runs it if the run later fails with a declared error or is canceled.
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
 *
 * <p>Pawl records the name of the class, so later releases must keep that name. Like a {@link Workflow}, the class may have only static
 * fields, transient fields, and injected beans and settings.
 *
 * <p>If the recorded input has a field that your type lacks, for example after a rollback, the code does not run. The undo then waits for a
 * release that has the field.
 *
 * @param <I> the type of the step's input, or Void if you do not need it
 * @param <R> the type of the step's result, or Void
 */
public abstract class UndoFunction<I, R> extends Actor {
  /** The name under which the engine knows the code of every undo function. */
  static final String METHOD = "@undo";

  static final Method RUN = Unchecked.call(() -> UndoFunction.class.getMethod("run", Object.class, String.class, Object.class));

  /** Creates the object that runs an undo. Pawl calls your constructor, so you do not have to. */
  protected UndoFunction() {}

  /**
   * Undoes one step. It runs as an action, so Pawl retries it after an exception, as in {@link Pawl#act}. If it throws a {@link Failure} or
   * uses up its attempts, Pawl parks the undo until an operator decides.
   *
   * @param input the input of the step
   * @param key the idempotency key of the step. For this function's own request, use {@link Pawl#actionKey}
   * @param result the result of the step, or null if the step is in doubt (it may or may not have taken effect). So cancel by the key if your
   *     provider allows that
   */
  public abstract void run(I input, String key, R result) throws Exception;

  /** Override it to give the undo a {@link Backoff} or {@link Limit}s. By default there are no options. */
  protected List<ActOption> options() {
    return List.of();
  }

  /** Runs the function for the message that begins its invocation. */
  final void invoke(ActorMethod method, Message run) {
    String name = method.owner().name;
    Codec results = Codec.of(Shape.of(getClass()).resolve(RUN.getGenericParameterTypes()[2]), "the result that " + name + " takes");
    I input = read(method.input(), "input", run.get("input"));
    R result = read(results, "the result", run.get("value"));
    Readings.requireWhole(name, "input", Readings.lost(run.get("input"), method.input(), input, true));
    Readings.requireWhole(name, "the result", Readings.lost(run.get("value"), results, result, run.has("from_newer")));
    Actions.perform(name, Codec.of(Void.class), ownKey -> {
      I ownInput = Structure.copyOf(input);
      R ownResult = Structure.copyOf(result);
      if (!DroppedWork.runAndAwait(this, ownInput, run.text("key"), ownResult)) run(ownInput, run.text("key"), ownResult);
      return null;
    }, null, null, options().toArray(ActOption[]::new));
  }

  /** Decodes a value, unless it is absent or the function declares Void for it. */
  private static <T> T read(Codec codec, String what, Json value) {
    return value == null || codec.type == Void.class ? null : codec.read(what, value);
  }
}
