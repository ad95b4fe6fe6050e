package pawl;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** The hooks of this process. */
final class Hooks {
  static final List<Hook> ALL = new CopyOnWriteArrayList<>();

  private Hooks() {}

  /** Hooks count operations and errors. So they do not see a replayed call, and code that a suspension has ended returns null to them. */
  @SuppressWarnings("unchecked")
  static <T> T around(Hook.Kind kind, List<String> actor, String name, Callable<T> code) {
    if (ALL.isEmpty() || kind == Hook.Kind.CALL && Pawl.replaying()) return Unchecked.call(code);
    Run workflow = Context.get().workflow();
    Callable<T> watched = workflow == null ? code : () -> nullIfSuspended(workflow, code);
    T value = (T) Unchecked.call(() -> proceed(ALL.iterator(), new Hook.Operation(kind, actor.get(0), actor.get(1), name), watched));
    if (workflow != null && workflow.rests) throw workflow.cancellation();
    return value;
  }

  private static <T> T nullIfSuspended(Run workflow, Callable<T> code) throws Exception {
    try {
      return code.call();
    } catch (AttemptOver e) {
      if (workflow.rests) return null;
      throw e;
    }
  }

  private static Object proceed(Iterator<Hook> rest, Hook.Operation operation, Callable<?> code) throws Exception {
    return rest.hasNext() ? rest.next().around(operation, () -> proceed(rest, operation, code)) : code.call();
  }
}
