package pawl;

import java.util.Arrays;
import java.util.concurrent.Callable;

/**
 * Only methods may change fields. Other changes are found by comparing: around the code of an action, and before a
 * method begins. The turn of the actor is held for all of this.
 */
final class Guard {
  private final Instance instance;
  private int runs;
  private long begun;

  Guard(Instance instance) {
    this.instance = instance;
  }

  /** Notes that a method begins. It drops the changes since the last one has ended. */
  void enter() {
    begun++;
    if (runs++ > 0 || !instance.active || instance.incoming.get() != null) return;
    String name;
    try {
      name = instance.changed().orElse(null);
    } catch (RuntimeException e) {
      name = "(a field)";
    }
    if (name == null) return;
    instance.rollBack();
    String field = instance.hosted.type.name + "." + name;
    Misuse.logOnce(field, field + " was changed while no method ran. Such changes are dropped: change it in a method, and use later for a timer");
  }

  void leave() {
    runs--;
  }

  /** Runs the code of an action, and reports if it has changed a field. The change counts as one of the method. */
  <T> T watch(Run run, String action, Callable<T> code) {
    Json[] before = texts();
    long alone = begun;
    try {
      return Unchecked.call(code);
    } finally {
      Json[] after = before == null || begun != alone ? null : texts();
      int i = after == null ? -1 : Arrays.mismatch(before, after);
      if (i >= 0) {
        String field = instance.hosted.cells.get(i).path();
        throw run.mistake = new PawlError("read_only", "the action \"" + action + "\" changes " + field
            + ". That change would be lost if the method runs again and skips the action: "
            + "return the value from the action, and assign it afterwards");
      }
    }
  }

  /** Returns null if a field is not data for now; the end of the method decides. */
  private Json[] texts() {
    try {
      return instance.hosted.encode(instance.actor);
    } catch (RuntimeException e) {
      return null;
    }
  }
}
